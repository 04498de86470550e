import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;

/** The driver for Redisson's locks. */
class RedissonDriver extends Driver {
  private final RedissonClient redisson;
  private final RFencedLock lock;

  RedissonDriver(String[] arguments) throws Exception {
    super(arguments);
    var config = new Config();
    config.useSingleServer().setAddress("redis://" + settings.get("address"));
    redisson = Redisson.create(config);
    lock = redisson.getFencedLock(settings.get("lock"));
  }

  @Override String acquire(boolean waits) {
    try {
      token = lock.lockAndGetToken();
      return "granted " + token;
    } catch (RedisException error) {
      return because("denied", error);
    }
  }

  @Override boolean isHeld() {
    return lock.isHeldByCurrentThread();
  }

  @Override void release() {
    lock.unlock();
  }

  @Override String writeGuarded(String value) {
    throw new UnsupportedOperationException();
  }

  @Override void inject(String fault) {
    lock.forceUnlock();
  }

  public static void main(String[] arguments) throws Exception {
    new RedissonDriver(arguments).serve();
  }
}
