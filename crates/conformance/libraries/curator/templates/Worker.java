import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.KeeperException;

/** Adds 1 to a counter in ZooKeeper. See "Real pauses" in the libraries' README. */
class Worker {
  private static final String jobId = java.util.UUID.randomUUID().toString();
  private static String stopAt = System.getenv("STOP_AT");
  private static String connectString;
  private static boolean hasRunJob;

  static void reach(String point) throws Exception {
    if (!point.equals(stopAt)) return;
    stopAt = "";
    String processId = Long.toString(ProcessHandle.current().pid());
    System.out.println(processId);
    new ProcessBuilder("kill", "-STOP", processId).start().waitFor();
  }

  static int read() throws Exception {
    try (var reader = CuratorFrameworkFactory.newClient(connectString, new ExponentialBackoffRetry(1000, 3))) {
      reader.start();
      if (reader.checkExists().forPath("/data") == null) reader.create().forPath("/data", new byte[] {0});
      return reader.getData().forPath("/data")[0];
    }
  }

  static byte[] runJob() throws Exception {
    hasRunJob = true;
    reach("before-read");
    int counter = read();
    reach("before-write");
    return new byte[] {(byte) (counter + 1)};
  }

  /** Returns whether the job is done. */
  static boolean attempt() throws Exception {
    hasRunJob = false;
    try {
      // template: Create the lock
      // Without a check, the report leaves the write to its reader.
      if (!hasRunJob) client.setData().forPath("/data", runJob());
      reach("after-write");
      client.close();
      return true;
    } catch (KeeperException error) {
      return error instanceof KeeperException.NodeExistsException;
    }
  }

  public static void main(String[] arguments) throws Exception {
    connectString = arguments[0];
    if (stopAt == null) {
      System.out.println(read());
      return;
    }
    while (!attempt()) System.err.println("starting over");
  }
}
