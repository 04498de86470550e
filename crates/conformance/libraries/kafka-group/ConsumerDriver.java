import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The driver for a consumer of one partition. It polls while acquiring and while idle. */
class ConsumerDriver extends Driver implements ConsumerRebalanceListener {
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
  private static final Map<TopicPartition, OffsetAndMetadata> OFFSETS = Map.of(PARTITION, new OffsetAndMetadata(0));

  private final boolean isClassic = settings.getOrDefault("group.protocol", "classic").equals("classic");
  private final boolean isCaptured = "captured".equals(settings.get("group_metadata"));
  /** Whether the worker stalls between `poll` and `groupMetadata()` until its next write. */
  private final boolean stallsAfterPoll = settings.containsKey("stalls_after_poll");
  private KafkaConsumer<String, String> consumer;
  private KafkaProducer<String, String> producer;
  /** The result of the last poll in `acquire`. */
  private Batch batch;
  private boolean isConsuming, hasJoined, isRevoked;

  ConsumerDriver(String[] arguments) throws Exception {
    super(arguments);
    String unique = "process-" + ProcessHandle.current().pid();
    consumer = newConsumer(unique);
    acquire(true);
    if (isCaptured || stallsAfterPoll) {
      producer = new KafkaProducer<>(Map.of("bootstrap.servers", settings.get("address"), "transactional.id", unique),
          new StringSerializer(), new StringSerializer());
      producer.initTransactions();
    }
    writeGuarded("warm-up");
    release();
    consumer.close(CloseOptions.timeout(Duration.ZERO));
    consumer = newConsumer(settings.get("lock"));
    consumer.partitionsFor(PARTITION.topic());
  }

  private KafkaConsumer<String, String> newConsumer(String groupId) {
    var config = new HashMap<String, Object>(Map.of("bootstrap.servers", settings.get("address"),
        "group.id", groupId, "client.id", settings.get("identity"), "enable.auto.commit", false));
    for (String key : List.of("group.protocol", "max.poll.interval.ms", "group.remote.assignor")) {
      if (settings.containsKey(key)) config.put(key, settings.get(key));
    }
    if (settings.containsKey("client_session_timeout") && !groupId.startsWith("process-")) {
      // The new protocol must refuse this setting. The driver then goes on without it.
      var withTimeout = new HashMap<>(config);
      withTimeout.put("session.timeout.ms", settings.get("client_session_timeout"));
      try {
        new KafkaConsumer<>(withTimeout, new StringDeserializer(), new StringDeserializer());
        throw new IllegalStateException("the consumer accepted session.timeout.ms");
      } catch (ConfigException expected) {
        setGroupTimeout(groupId);
      }
    }
    if (settings.containsKey("is_static")) config.put("group.instance.id", settings.get("identity"));
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }

  private void setGroupTimeout(String groupId) {
    String name = "consumer.session.timeout.ms";
    var change = new AlterConfigOp(new ConfigEntry(name, settings.get(name)), AlterConfigOp.OpType.SET);
    try (var admin = Admin.create(Map.of("bootstrap.servers", settings.get("address")))) {
      var group = new ConfigResource(ConfigResource.Type.GROUP, groupId);
      admin.incrementalAlterConfigs(Map.of(group, List.of(change))).all().toCompletionStage().toCompletableFuture().join();
    }
  }

  @Override String acquire(boolean waits) {
    // Every classic rebalance revokes the partition, so only a listener can detect a loss.
    if (consumer.subscription().isEmpty() && (isClassic || isCaptured)) subscribe(this);
    if (consumer.subscription().isEmpty()) consumer.subscribe(List.of(PARTITION.topic()));
    isConsuming = hasJoined = false;
    try {
      do batch = poll(); while (!isHeld() && (waits || !hasJoined));
    } catch (KafkaException error) {
      return because("denied", error);
    }
    isConsuming = isHeld();
    isRevoked = false;
    if (!isConsuming) return "denied";
    token = batch.group().generationId();
    return "granted " + token;
  }

  /** Records, and the membership under which they were polled. */
  record Batch(ConsumerRecords<String, String> records, ConsumerGroupMetadata group) {}

  // snippet: Check it in Kafka itself
  // Without a listener, the new protocol can rejoin between poll() and groupMetadata().
  void subscribe(ConsumerRebalanceListener any) { consumer.subscribe(List.of("orders"), any); }

  Batch poll() {
    var records = consumer.poll(Duration.ofMillis(200));
    return new Batch(records, consumer.groupMetadata()); // now, because the next poll can rejoin
  }

  void commit(Batch batch, ProducerRecord<String, String> result, Map<TopicPartition, OffsetAndMetadata> offsets) {
    producer.beginTransaction();
    producer.send(result); // its readers need isolation.level=read_committed
    producer.sendOffsetsToTransaction(offsets, batch.group()); // abort on CommitFailedException
    producer.commitTransaction();
  }
  // end

  @Override void idle() throws Exception {
    if (!isConsuming) {
      Thread.sleep(50);
      return;
    }
    try {
      poll();
    } catch (KafkaException error) {
      isRevoked = true;
    }
    if (isClassic ? isRevoked : !isHeld()) {
      if (!"never".equals(settings.get("loss_detection"))) event("lost");
      isConsuming = false;
      // Under the new protocol, the consumer confirms a revocation late unless it keeps polling.
      if (!isClassic && !isRevoked) poll();
    }
  }

  @Override public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

  @Override public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    hasJoined = true;
    isRevoked = !isHeld();
  }

  @Override public void onPartitionsLost(Collection<TopicPartition> partitions) {
    // The exception ends the poll before the consumer rejoins and competes for the partition.
    if (isConsuming) throw new KafkaException("lost " + partitions);
  }

  @Override boolean isHeld() {
    return consumer.assignment().contains(PARTITION);
  }

  @Override void release() {
    isConsuming = false;
    consumer.unsubscribe();
  }

  @Override String writeGuarded(String value) {
    if (stallsAfterPoll) batch = new Batch(batch.records(), consumer.groupMetadata());
    try {
      if (producer == null) consumer.commitSync(OFFSETS);
      else commit(batch, new ProducerRecord<>("reports", value), OFFSETS);
      return "accepted";
    } catch (KafkaException error) {
      if (producer != null) producer.abortTransaction();
      return because("rejected", error);
    }
  }

  @Override void inject(String fault) throws Exception {
    // The newcomer started the rebalance by joining, and the range assignor favors its name.
    if (fault.equals("rebalance")) return;
    try (var admin = Admin.create(Map.of("bootstrap.servers", settings.get("address")))) {
      admin.removeMembersFromConsumerGroup(settings.get("lock"), new RemoveMembersFromConsumerGroupOptions()).all().get();
    }
  }

  public static void main(String[] arguments) throws Exception {
    new ConsumerDriver(arguments).serve();
  }
}
