import java.util.Comparator;
import java.util.concurrent.Executors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.SessionConnectionStateErrorPolicy;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;

/** The driver for Curator's LeaderLatch, or its InterProcessMutex with `preset=curator-mutex`. */
class CuratorDriver extends Driver {
  private final CuratorFramework client;
  private final String path = "/locks/" + settings.get("lock");
  private final String dataPath = "/data/" + settings.get("lock");
  private LeaderLatch latch;
  private volatile FencedMutex mutex;
  /** The node that the program captured with its grant. */
  private String node;

  CuratorDriver(String[] arguments) throws Exception {
    super(arguments);
    // Curator has no default retry policy. This is the one in its documentation.
    var builder = CuratorFrameworkFactory.builder()
        .connectString(settings.get("address"))
        .retryPolicy(new ExponentialBackoffRetry(1000, 3));
    if (settings.containsKey("sessionTimeoutMs")) {
      builder.sessionTimeoutMs(Integer.parseInt(settings.get("sessionTimeoutMs")));
    }
    if ("session".equals(settings.get("connectionStateErrorPolicy"))) {
      builder.connectionStateErrorPolicy(new SessionConnectionStateErrorPolicy());
    }
    client = builder.build();
    client.getConnectionStateListenable().addListener((ignored, next) -> {
      if (next == ConnectionState.LOST && mutex != null) event("lost # LOST");
    });
    client.start();
    client.blockUntilConnected();
    client.create().orSetData().creatingParentsIfNeeded().forPath(dataPath);
    String warmUpPath = "/warm-up/" + ProcessHandle.current().pid();
    try (var warmUp = new LeaderLatch(client, warmUpPath)) {
      warmUp.start();
      lead(warmUp);
    }
    if ("curator-mutex".equals(settings.get("preset"))) mutex = new FencedMutex(client, path);
  }

  // snippet: Get the token
  long lead(LeaderLatch latch) throws Exception {
    latch.await(); // waits until this client leads; start the latch first
    // Keep the node and the token. After a loss, the latch may create a new node.
    node = latch.getLastPathIsLeader();
    Stat stat = client.checkExists().forPath(node);
    if (stat == null) throw new IllegalStateException("no longer the leader");
    return stat.getCzxid();
  }
  // end

  // snippet: Get a mutex's node and token
  // Use this in place of InterProcessMutex, whose getLockPath() is protected.
  static class FencedMutex extends InterProcessMutex {
    FencedMutex(CuratorFramework client, String path) { super(client, path); }
    String node() { return getLockPath(); }
  }

  long lock(FencedMutex mutex) throws Exception {
    mutex.acquire();
    node = mutex.node();
    Stat stat = client.checkExists().forPath(node);
    if (stat == null) throw new IllegalStateException("the lock was already lost");
    return stat.getCzxid();
  }
  // end

  @Override String acquire(boolean waits) throws Exception {
    if (mutex == null) {
      latch = new LeaderLatch(client, path, settings.get("identity"));
      latch.addListener(new Reporter(), Executors.newSingleThreadExecutor());
      latch.start();
      token = lead(latch);
    } else if (mutex.isOwnedByCurrentThread()) {
      mutex.acquire();
    } else {
      token = lock(mutex);
    }
    if ("sequence".equals(settings.get("token_from"))) token = sequenceNumber(node);
    return "granted " + token;
  }

  /** Reports the latch's changes after its first grant. */
  private class Reporter implements LeaderLatchListener {
    private boolean hasLost;

    @Override public void notLeader() {
      hasLost = true;
      event("lost # notLeader()");
    }

    @Override public void isLeader() {
      try {
        if (hasLost) event("granted " + czxid(latch.getLastPathIsLeader()) + " # isLeader()");
      } catch (Exception error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
      }
    }
  }

  private long czxid(String node) throws Exception {
    return client.checkExists().forPath(node).getCzxid();
  }

  private static long sequenceNumber(String node) {
    return Long.parseLong(node.substring(node.length() - 10));
  }

  @Override boolean isHeld() {
    return mutex == null ? latch.hasLeadership() : mutex.isOwnedByCurrentThread();
  }

  @Override void release() throws Exception {
    if (mutex == null) latch.close();
    else mutex.release();
  }

  @Override String writeGuarded(String value) throws Exception {
    return write(node, dataPath, value.getBytes()) ? "accepted" : "rejected # NoNodeException";
  }

  // snippet: Check it in ZooKeeper itself
  boolean write(String lockNode, String path, byte[] value) throws Exception {
    try {
      // One transaction: the write is applied only if the lock's node still exists.
      client.transaction().forOperations(
          client.transactionOp().check().forPath(lockNode),
          client.transactionOp().setData().forPath(path, value));
      return true;
    } catch (KeeperException.NoNodeException lost) {
      return false;
    }
  }
  // end

  /** Deletes the holder's node. */
  @Override void inject(String fault) throws Exception {
    var children = client.getChildren().forPath(path).stream();
    String holder = children.min(Comparator.comparing(CuratorDriver::sequenceNumber)).orElseThrow();
    client.delete().forPath(path + "/" + holder);
  }

  public static void main(String[] arguments) throws Exception {
    new CuratorDriver(arguments).serve();
  }
}
