import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.state.*;
import org.apache.curator.retry.ExponentialBackoffRetry;

class Latch {
  public static void main(String[] arguments) throws Exception {
    String connectString = arguments[0];
    // template: Create the latch
    latch.await();
    System.out.println("granted timeout " + client.getZookeeperClient().getZooKeeper().getSessionTimeout());
    boolean stepsDown = client.getConnectionStateErrorPolicy().isErrorState(ConnectionState.SUSPENDED);
    System.out.println("steps down at SUSPENDED " + stepsDown);
    client.close();
  }
}
