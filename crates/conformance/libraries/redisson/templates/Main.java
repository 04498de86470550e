import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

class Main {
  private static RLock observer;

  static void runJob(long token) {
    System.out.println("token " + token);
    // Losing the lock after the work must not look like a failed job.
    observer.forceUnlock();
  }

  static void runJob() throws InterruptedException {
    long ttl = observer.remainTimeToLive();
    System.out.println("expires in " + (ttl + 999) / 1000 + " s");
    // The watchdog renews the lock after a third of its lifetime.
    Thread.sleep(ttl / 2);
    System.out.println("renewed " + (observer.remainTimeToLive() > ttl / 2));
  }

  public static void main(String[] arguments) throws Exception {
    String address = "redis://" + arguments[0];
    var observerConfig = new Config();
    observerConfig.useSingleServer().setAddress(address);
    observer = Redisson.create(observerConfig).getLock("report");
    try {
      // template: Take the lock
      System.out.println("timeout " + redisson.getConfig().useSingleServer().getTimeout());
      System.out.println("released " + !observer.isLocked());
    } catch (Exception error) {
      error.printStackTrace();
    }
    // Redisson's threads would keep the JVM running.
    System.exit(0);
  }
}
