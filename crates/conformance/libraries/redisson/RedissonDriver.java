import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RScript;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** The driver for Redisson's RLock and, with `token=counter`, its RFencedLock. */
class RedissonDriver extends Driver {
  private static final long RESPONSE_TIMEOUT_MILLIS = 3000;

  private final RedissonClient redisson;
  private final String name = settings.get("lock");
  private final boolean isFenced = "counter".equals(settings.get("token"));
  private final RLock lock;

  RedissonDriver(String[] arguments) throws Exception {
    super(arguments);
    var config = new Config();
    var server = config.useSingleServer().setAddress("redis://" + settings.get("address"));
    String pingInterval = settings.get("pingConnectionInterval");
    if (pingInterval != null) server.setPingConnectionInterval(Integer.parseInt(pingInterval));
    // The warm-up needs its own client, whose watchdog would otherwise renew the real lock too.
    RedissonClient other = Redisson.create(config);
    RFencedLock warmUp = other.getFencedLock("warm-up-" + other.getId());
    acquire(warmUp);
    warmUp.unlock();
    other.shutdown();
    redisson = Redisson.create(config);
    lock = isFenced ? redisson.getFencedLock(name) : redisson.getLock(name);
  }

  // snippet: Get the token
  long acquire(RFencedLock lock) { // from redisson.getFencedLock("report")
    // Waits until the lock is free. Without a leaseTime, the watchdog renews it.
    // Keep this token: after a pause, getToken() returns the next holder's.
    return lock.lockAndGetToken();
  }
  // end

  @Override String acquire(boolean waits) {
    try {
      if (isFenced) return "granted " + (token = acquire((RFencedLock) lock));
      String leaseTime = settings.get("leaseTime");
      if (leaseTime == null) lock.lock();
      else lock.lock(Long.parseLong(leaseTime), TimeUnit.MILLISECONDS);
      return "granted";
    } catch (RedisException error) {
      return because("denied", error);
    }
  }

  @Override boolean isHeld() {
    return lock.isHeldByCurrentThread();
  }

  @Override long latestToken() {
    return ((RFencedLock) lock).getToken();
  }

  @Override void release() {
    lock.unlock();
  }

  /** Lets a write time out and arrive later. The relay would hold up the release behind it. */
  private String delayWrite(String value, long millis) throws InterruptedException {
    long thread = Thread.currentThread().getId();
    // The same call as the snippet's, which takes the owner ID from the current thread.
    new Thread() {
      @Override public long getId() { return thread; }

      @Override public void run() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
        event(write(lock, name + ":data", value) ? "accepted" : "rejected");
      }
    }.start();
    Thread.sleep(RESPONSE_TIMEOUT_MILLIS);
    return "done";
  }

  @Override String writeGuarded(String value) throws InterruptedException {
    String delay = settings.get("delays_first_write");
    if (delay != null && value.equals("old")) return delayWrite(value, Long.parseLong(delay));
    return write(lock, name + ":data", value) ? "accepted" : "rejected";
  }

  // snippet: Check it in Redis itself
  boolean write(RLock lock, String key, String value) {
    // The lock is a hash with one field, which names the client and its thread.
    // A delayed write passes if that thread holds the lock again, so prefer a token.
    String owner = redisson.getId() + ":" + Thread.currentThread().getId();
    String script = """
        if redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return 0 end
        redis.call('set', KEYS[2], ARGV[2])
        return 1""";
    return redisson.getScript(StringCodec.INSTANCE).eval(RScript.Mode.READ_WRITE, script,
        RScript.ReturnType.BOOLEAN, List.of(lock.getName(), key), owner, value);
  }
  // end

  @Override void inject(String fault) {
    lock.forceUnlock();
  }

  public static void main(String[] arguments) throws Exception {
    new RedissonDriver(arguments).serve();
  }
}
