import com.zaxxer.hikari.HikariDataSource;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;

/** The driver for ShedLock's task executor, on the connection pool that Spring Boot uses. */
class ShedLockDriver extends Driver {
  private final String name = settings.get("lock"), node = settings.get("identity");
  private final boolean hasVersion = "yes".equals(settings.get("version_column"));
  private final JdbcTemplate jdbc;
  private final LockingTaskExecutor executor;
  /** ShedLock holds a lock for the duration of a callback, so tasks run on their own thread. */
  private final BlockingQueue<String> commands = new LinkedBlockingQueue<>(), answers = new LinkedBlockingQueue<>();

  ShedLockDriver(String[] arguments) throws Exception {
    super(arguments);
    ClockProvider.setClock(Clock.offset(Clock.systemUTC(), duration("offset", 0)));
    var pool = new HikariDataSource();
    // Without named statements, the relay can recognize a COMMIT by its text.
    pool.setJdbcUrl("jdbc:postgresql://" + settings.get("address") + "/postgres?user=postgres&prepareThreshold=0");
    jdbc = new JdbcTemplate(pool);
    jdbc.update("INSERT INTO report (id) VALUES (?) ON CONFLICT DO NOTHING", name);
    // By default, locked_by is the host name, which all drivers share.
    var config = JdbcTemplateLockProvider.Configuration.builder().withJdbcTemplate(jdbc).withLockedByValue(node);
    if (hasVersion && node.equals("A")) addVersion(jdbc);
    if ("true".equals(settings.get("usingDbTime"))) config.usingDbTime();
    var provider = new JdbcTemplateLockProvider(config.build());
    executor = new DefaultLockingTaskExecutor(settings.containsKey("renew_every")
        ? new KeepAliveLockProvider(provider, Executors.newSingleThreadScheduledExecutor())
        : provider);
    executor.executeWithLock((Runnable) () -> {}, configuration("warm-up-" + ProcessHandle.current().pid()));
    new Thread(this::serveTask).start();
  }

  private Duration duration(String key, long defaultMillis) {
    return Duration.ofMillis(settings.containsKey(key) ? Long.parseLong(settings.get(key)) : defaultMillis);
  }

  private LockConfiguration configuration(String lock) {
    return new LockConfiguration(
        ClockProvider.now(), lock, duration("lockAtMostFor", 600_000), duration("lockAtLeastFor", 0));
  }

  /** Executes commands until `release` ends the current task. */
  private void serveTask() {
    try {
      for (String command; !(command = commands.take()).equals("release"); ) {
        answers.add(command.equals("check") ? assertLocked() : runTask());
      }
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }

  private String runTask() {
    try {
      var result = executor.executeWithLock(() -> {
        answers.add(hasVersion ? "granted " + (token = token(jdbc, name, node)) : "granted");
        serveTask();
        return null;
      }, configuration(name));
      return result.wasExecuted() ? "done" : "denied";
    } catch (Throwable error) {
      return because("denied", error);
    }
  }

  private static String assertLocked() {
    try {
      LockAssert.assertLocked();
      return "held";
    } catch (IllegalStateException error) {
      return "not-held";
    }
  }

  private String call(String command) throws InterruptedException {
    commands.add(command);
    return answers.take();
  }

  @Override String acquire(boolean waits) throws Exception {
    if (waits) throw new UnsupportedOperationException("ShedLock never waits; use try_acquire");
    return call("acquire");
  }

  @Override boolean isHeld() throws Exception {
    return call("check").equals("held");
  }

  @Override void release() throws Exception {
    String answer = call("release");
    if (!answer.equals("done")) throw new IllegalStateException(answer);
  }

  @Override String writeGuarded(String value) {
    boolean isAccepted = hasVersion ? write(jdbc, name, token, value) : 1 == jdbc.update("""
        UPDATE report SET body = ? WHERE id = ? AND EXISTS (
          SELECT FROM shedlock WHERE name = report.id AND locked_by = ?
          AND lock_until > timezone('utc', clock_timestamp()) FOR SHARE)""", value, name, node);
    return isAccepted ? "accepted" : "rejected";
  }

  // snippet: Add a version to ShedLock's table
  void addVersion(JdbcTemplate jdbc) { // run once; only a grant sets locked_at
    jdbc.execute("""
        ALTER TABLE shedlock ADD version bigint NOT NULL DEFAULT 1;
        CREATE FUNCTION next_version() RETURNS trigger LANGUAGE plpgsql
          AS 'BEGIN NEW.version = OLD.version + 1; RETURN NEW; END';
        CREATE TRIGGER count_grants BEFORE UPDATE OF locked_at ON shedlock
          FOR EACH ROW EXECUTE FUNCTION next_version()""");
  }

  long token(JdbcTemplate jdbc, String lock, String node) {
    // Call this first in the task. Each process needs its own withLockedByValue.
    return jdbc.queryForObject(
        "SELECT version FROM shedlock WHERE name = ? AND locked_by = ?", Long.class, lock, node);
  }
  // end

  // snippet: Check ShedLock's row in the same database
  boolean write(JdbcTemplate jdbc, String lock, long token, String body) {
    // lock_until must be in UTC. FOR SHARE delays a takeover until this commits.
    return jdbc.update("""
        UPDATE report SET body = ? WHERE id = ? AND EXISTS (
          SELECT FROM shedlock WHERE name = ? AND version = ?
          AND lock_until > timezone('utc', clock_timestamp()) FOR SHARE)""",
        body, lock, lock, token) == 1; // false: the lock is lost
  }
  // end

  @Override void inject(String fault) {
    jdbc.update(switch (fault) {
      case "admin-release" -> "UPDATE shedlock SET lock_until = locked_at WHERE name = ?";
      case "delete-record" -> "DELETE FROM shedlock WHERE name = ?";
      default -> throw new IllegalArgumentException("unknown fault " + fault);
    }, name);
  }

  public static void main(String[] arguments) throws Exception {
    new ShedLockDriver(arguments).serve();
  }
}
