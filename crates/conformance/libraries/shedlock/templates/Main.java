import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@EnableSchedulerLock(defaultLockAtMostFor = "1h", defaultLockAtLeastFor = "7m")
public class Main {
  private static JdbcTemplate jdbc;

  // template: Create the lock provider

  // template: Annotate the scheduled task

  static long minutes(String interval) {
    return jdbc.queryForObject("SELECT round(extract(epoch FROM " + interval + ") / 60) FROM shedlock", Long.class);
  }

  static void runJob() {
    System.out.println("locked for " + minutes("lock_until - locked_at") + " min");
    System.out.println("database clock " + (minutes("locked_at - timezone('utc', now())") == 0));
  }

  void runJob(long token) {
    System.out.println("token " + token);
    // with: lock-key
    System.out.println("holder writes " + write(token, "new"));
    // A takeover sets this column.
    jdbc.update("UPDATE shedlock SET locked_at = locked_at");
    System.out.println("former holder writes " + write(token, "old"));
    // end
  }

  public static void main(String[] arguments) {
    // The offset shows whose clock wrote the row.
    ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofHours(1)));
    var dataSource = new DriverManagerDataSource("jdbc:postgresql://" + arguments[0] + "/postgres?user=postgres");
    jdbc = new JdbcTemplate(dataSource);
    jdbc.execute("""
        DROP TABLE shedlock, report;
        // template: Run once in the lock's database
        """);
    var context = new AnnotationConfigApplicationContext();
    // Java loads a single source file with its own class loader, which Spring needs for its proxy.
    context.setClassLoader(Main.class.getClassLoader());
    context.registerBean(DataSource.class, () -> dataSource);
    context.register(Main.class);
    context.refresh();
    context.getBean(Main.class).report();
    System.out.println("kept for " + minutes("lock_until - locked_at") + " min");
    System.out.println(context.getBean(LockProvider.class).getClass().getSimpleName());
    // The thread that extends the lock would keep the JVM running.
    System.exit(0);
  }
}
