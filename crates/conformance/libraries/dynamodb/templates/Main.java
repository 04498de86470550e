import com.amazonaws.services.dynamodbv2.*;
import com.amazonaws.services.dynamodbv2.model.*;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.core.retry.RetryPolicy;
import software.amazon.awssdk.http.apache.ApacheHttpClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughput;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;

class Main {
  private static final DynamoDbClient observer = DynamoDbClient.create();

  static void stopJob() {
    System.out.println("session monitor fired");
  }

  static LockItem acquire(AmazonDynamoDBLockClient client) throws InterruptedException {
    // template: Take the lock
    return lock;
  }

  // template: Write while the lock is held

  static String attribute(String name) {
    var key = Map.of("key", AttributeValue.fromS("report"));
    return observer.getItem(request -> request.tableName("locks").key(key)).item().get(name).s();
  }

  static long nextHeartbeat() throws InterruptedException {
    String last = attribute("recordVersionNumber");
    while (attribute("recordVersionNumber").equals(last)) Thread.sleep(100);
    return System.nanoTime();
  }

  public static void main(String[] arguments) throws Exception {
    var throughput = ProvisionedThroughput.builder().readCapacityUnits(100L).writeCapacityUnits(100L).build();
    AmazonDynamoDBLockClient.createLockTableInDynamoDB(
        CreateDynamoDBTableOptions.builder(observer, throughput, "locks").build());
    // template: Create the client
    LockItem lock = acquire(client);
    System.out.println("leaseDuration " + attribute("leaseDuration"));
    long first = nextHeartbeat();
    System.out.println("heartbeat every " + Math.round((nextHeartbeat() - first) / 1e9) + " s");
    try {
      System.out.println("about to expire " + lock.amIAboutToExpire());
    } catch (SessionMonitorNotSetException error) {
      System.out.println("no session monitor");
    }
    try {
      acquire(client);
    } catch (LockNotGrantedException | LockCurrentlyUnavailableException error) {
      System.out.println("second acquire: " + error.getClass().getSimpleName());
    }
    // with: lock-key
    var item = Map.of("key", AttributeValue.fromS("data"));
    write(dynamoDb, lock, "locks", item);
    System.out.println("holder writes true");
    lock.close();
    acquire(client);
    try {
      write(dynamoDb, lock, "locks", item);
    } catch (TransactionCanceledException error) {
      System.out.println("former holder writes false");
    }
    // end
  }
}
