import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.state.*;
import org.apache.curator.retry.ExponentialBackoffRetry;

class Latch {
  private static CuratorFramework observer;
  private static boolean losesLock;

  static byte[] runJob() throws Exception {
    if (losesLock) observer.delete().forPath("/report/" + observer.getChildren().forPath("/report").get(0));
    return "new".getBytes();
  }

  public static void main(String[] arguments) throws Exception {
    observer = CuratorFrameworkFactory.newClient(arguments[0], new ExponentialBackoffRetry(1000, 3));
    observer.start();
    observer.create().forPath("/data");
    run(arguments[0]);
    // with: lock-key
    System.out.println("holder writes " + new String(observer.getData().forPath("/data")).equals("new"));
    losesLock = true;
    try {
      run(arguments[0]);
    } catch (org.apache.zookeeper.KeeperException.NoNodeException error) {
      System.out.println("former holder writes false");
    }
    // end
  }

  static void run(String connectString) throws Exception {
    var jobId = java.util.UUID.randomUUID();
    // template: Create the latch
    System.out.println("granted timeout " + client.getZookeeperClient().getZooKeeper().getSessionTimeout());
    boolean stepsDown = client.getConnectionStateErrorPolicy().isErrorState(ConnectionState.SUSPENDED);
    System.out.println("steps down at SUSPENDED " + stepsDown);
    // with: token
    System.out.println("has token " + (token > 0));
    // end
    client.close();
  }
}
