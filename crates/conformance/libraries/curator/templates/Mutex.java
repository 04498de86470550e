import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

class Mutex {
  public static void main(String[] arguments) throws Exception {
    String connectString = arguments[0];
    // template: Create the lock
    mutex.acquire();
    System.out.println("granted timeout " + client.getZookeeperClient().getZooKeeper().getSessionTimeout());
    System.out.println("nodes " + client.getChildren().forPath("/report").size());
    client.close();
  }
}
