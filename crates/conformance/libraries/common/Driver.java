import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The driver protocol, and writes to PostgreSQL. Methods return the line to print. */
abstract class Driver {
  final Map<String, String> settings = new HashMap<>();
  /** The fencing token that the program captured with its grant. */
  volatile long token;
  private final Connection db;

  Driver(String[] arguments) throws SQLException {
    for (String argument : arguments) {
      String[] pair = argument.split("=", 2);
      settings.put(pair[0], pair[1]);
    }
    db = DriverManager.getConnection("jdbc:postgresql://" + settings.get("storage") + "/postgres?user=postgres");
    try (var insert = db.prepareStatement("INSERT INTO report (id) VALUES (?) ON CONFLICT DO NOTHING")) {
      insert.setString(1, settings.get("lock"));
      insert.execute();
    }
  }

  abstract String acquire(boolean waits) throws Exception;

  abstract boolean isHeld() throws Exception;

  abstract void release() throws Exception;

  /** Writes to the lock service's own store. */
  abstract String writeGuarded(String value) throws Exception;

  abstract void inject(String fault) throws Exception;

  /** Asks the lock service for the latest token, for a write with `reread`. */
  long latestToken() throws Exception {
    throw new UnsupportedOperationException("reread");
  }

  /** Runs while no command is pending. It must return promptly. */
  void idle() throws Exception {
    Thread.sleep(20);
  }

  static void event(String line) {
    System.out.println("event " + line);
  }

  static String because(String answer, Throwable error) {
    return answer + " # " + error.getClass().getSimpleName();
  }

  /** Executes commands until the process is killed. */
  final void serve() {
    try (var input = new BufferedReader(new InputStreamReader(System.in))) {
      System.out.println("ready");
      while (true) {
        // The grace period keeps `idle` from running between consecutive steps.
        for (int i = 0; i < 20 && !input.ready(); i++) Thread.sleep(5);
        while (!input.ready()) idle();
        System.out.println(execute(input.readLine().split(" ")));
      }
    } catch (Exception error) {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private String execute(String[] command) throws Exception {
    switch (command[0]) {
      case "acquire", "try_acquire": return acquire(command[0].equals("acquire"));
      case "check": return isHeld() ? "held" : "not-held";
      case "write":
        if (command[2].equals("reread")) token = latestToken();
        return write(command[1], command[3]);
      case "release": release(); return "done";
      case "fault": inject(command[1]); return "done";
      case "work":
        // Short sleeps keep the time spent in a pause from counting as work.
        for (long left = Long.parseLong(command[1]); left > 0; ) {
          long start = System.nanoTime();
          Thread.sleep(Math.min(left, 100));
          left -= Math.min((System.nanoTime() - start) / 1_000_000, 200);
        }
        return "done";
      default: throw new IllegalArgumentException("unknown command " + command[0]);
    }
  }

  String write(String value, String key) throws Exception {
    String id = settings.get("lock"), check = settings.getOrDefault("check", "none");
    if (check.equals("lock-key")) return writeGuarded(value);
    boolean isAccepted = check.equals("idempotency-key")
        ? charge(db, id + "/" + key, value)
        : update(db, id, check.equals("token") ? token : 0, body -> value);
    return isAccepted ? "accepted" : "rejected";
  }

  // snippet: Check it in a database
  boolean update(Connection db, String id, long token, UnaryOperator<String> change) throws SQLException {
    // The read raises the fence, so no earlier holder can write after it.
    try (var read = db.prepareStatement("UPDATE report SET fence = GREATEST(fence, ?) WHERE id = ? RETURNING body");
         var write = db.prepareStatement("UPDATE report SET body = ? WHERE id = ? AND fence = ?")) {
      read.setLong(1, token);
      read.setString(2, id);
      var row = read.executeQuery();
      if (!row.next()) throw new SQLException("no report " + id);
      write.setString(1, change.apply(row.getString("body")));
      write.setString(2, id);
      write.setLong(3, token);
      return write.executeUpdate() == 1; // false: a later holder took over
    }
  }
  // end

  // snippet: Without tokens: an idempotency key
  boolean charge(Connection db, String invoice, String note) throws SQLException {
    // The key identifies the effect, not the attempt.
    try (var insert = db.prepareStatement(
        "INSERT INTO charge (key, note) VALUES (?, ?) ON CONFLICT (key) DO NOTHING")) {
      insert.setString(1, invoice);
      insert.setString(2, note);
      return insert.executeUpdate() == 1; // false: already charged
    }
  }
  // end
}
