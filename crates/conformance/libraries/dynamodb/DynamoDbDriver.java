import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import com.amazonaws.services.dynamodbv2.AcquireLockOptions;
import com.amazonaws.services.dynamodbv2.AcquireLockOptions.AcquireLockOptionsBuilder;
import com.amazonaws.services.dynamodbv2.AmazonDynamoDBLockClient;
import com.amazonaws.services.dynamodbv2.AmazonDynamoDBLockClientOptions;
import com.amazonaws.services.dynamodbv2.CreateDynamoDBTableOptions;
import com.amazonaws.services.dynamodbv2.LockItem;
import com.amazonaws.services.dynamodbv2.model.LockNotGrantedException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughput;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;

/** The driver for the DynamoDB lock client. */
class DynamoDbDriver extends Driver {
  private final DynamoDbClient dynamo;
  private final String key = settings.get("lock");
  private AmazonDynamoDBLockClient client;
  private LockItem lock;

  DynamoDbDriver(String[] arguments) throws Exception {
    super(arguments);
    // The emulator accepts any credentials.
    var credentials = AwsBasicCredentials.create("leaseline", UUID.randomUUID().toString());
    dynamo = DynamoDbClient.builder().endpointOverride(URI.create("http://" + settings.get("address")))
        .region(Region.US_EAST_1).credentialsProvider(() -> credentials).build();
    var throughput = ProvisionedThroughput.builder().readCapacityUnits(100L).writeCapacityUnits(100L).build();
    for (String table : new String[] {"locks", "reports"}) {
      try {
        AmazonDynamoDBLockClient.createLockTableInDynamoDB(
            CreateDynamoDBTableOptions.builder(dynamo, throughput, table).build());
      } catch (ResourceInUseException error) {
        // Another driver has created the table.
      }
    }
    try (var warmUp = newClient()) {
      warmUp.acquireLock(AcquireLockOptions.builder(UUID.randomUUID().toString()).build()).sendHeartBeat();
    }
  }

  private AmazonDynamoDBLockClient newClient() {
    var options = AmazonDynamoDBLockClientOptions.builder(dynamo, "locks").withOwnerName(settings.get("identity"));
    return new AmazonDynamoDBLockClient(options.build());
  }

  @Override String acquire(boolean waits) throws InterruptedException {
    // The heartbeat period counts from the client's creation, so create it on first use.
    if (client == null) client = newClient();
    var options = AcquireLockOptions.builder(key).withTimeUnit(MILLISECONDS).withShouldSkipBlockingWait(!waits);
    String safeTime = settings.get("safeTimeWithoutHeartbeat");
    if (safeTime != null) options.withSessionMonitor(Long.parseLong(safeTime), Optional.of(this::onDanger));
    try {
      if (settings.containsKey("tryAcquireLock")) {
        lock = client.tryAcquireLock(options.build()).orElse(null);
        return lock == null ? "denied # Optional.empty" : "granted";
      }
      lock = acquire(options);
      return "granted";
    } catch (LockNotGrantedException error) {
      return because("denied", error);
    }
  }

  // snippet: Take the lock
  LockItem acquire(AcquireLockOptionsBuilder options) throws InterruptedException {
    // Unlike the owner name and the record version number, a nonce identifies one grant.
    var nonce = fromS(UUID.randomUUID().toString());
    options.withAdditionalAttributes(Map.of("nonce", nonce));
    // By default, this throws LockNotGrantedException after the lease duration plus 1 s.
    return client.acquireLock(options.build());
  }
  // end

  private void onDanger() {
    event("lost # session monitor");
    if (!"ignore".equals(settings.get("on_loss"))) Runtime.getRuntime().halt(0);
  }

  @Override boolean isHeld() {
    return !lock.isExpired();
  }

  @Override void release() {
    client.releaseLock(lock);
  }

  @Override String writeGuarded(String value) {
    var report = Map.of("key", fromS(key), "body", fromS(value));
    try {
      if ("nonce".equals(settings.get("condition"))) write(lock, report);
      else writeIfOwner(report);
      return "accepted";
    } catch (TransactionCanceledException error) {
      if (!error.cancellationReasons().get(0).code().equals("ConditionalCheckFailed")) throw error;
      return because("rejected", error);
    }
  }

  // snippet: Check it in DynamoDB itself
  void write(LockItem lock, Map<String, AttributeValue> report) {
    var nonce = lock.getAdditionalAttributes().get("nonce");
    var check = TransactWriteItem.builder().conditionCheck(item -> item
        .tableName("locks").key(Map.of("key", fromS(lock.getPartitionKey())))
        .conditionExpression("nonce = :mine AND attribute_not_exists(isReleased)")
        .expressionAttributeValues(Map.of(":mine", nonce)));
    var put = TransactWriteItem.builder().put(item -> item.tableName("reports").item(report));
    // Throws TransactionCanceledException (ConditionalCheckFailed) if the lock is lost.
    dynamo.transactWriteItems(request -> request.transactItems(check.build(), put.build()));
  }
  // end

  private void writeIfOwner(Map<String, AttributeValue> report) {
    var check = TransactWriteItem.builder().conditionCheck(item -> item
        .tableName("locks").key(Map.of("key", fromS(key)))
        .conditionExpression("ownerName = :me").expressionAttributeValues(Map.of(":me", fromS(lock.getOwnerName()))));
    var put = TransactWriteItem.builder().put(item -> item.tableName("reports").item(report));
    dynamo.transactWriteItems(request -> request.transactItems(check.build(), put.build()));
  }

  @Override void inject(String fault) {
    if (!fault.equals("delete-record")) throw new IllegalArgumentException(fault);
    dynamo.deleteItem(request -> request.tableName("locks").key(Map.of("key", fromS(key))));
  }

  public static void main(String[] arguments) throws Exception {
    new DynamoDbDriver(arguments).serve();
  }
}
