import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The driver for a consumer of one partition. It polls while acquiring and while idle. */
class ConsumerDriver extends Driver implements ConsumerRebalanceListener {
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
  private static final Map<TopicPartition, OffsetAndMetadata> OFFSETS = Map.of(PARTITION, new OffsetAndMetadata(0));

  private final boolean isClassic = settings.getOrDefault("group.protocol", "classic").equals("classic");
  private KafkaConsumer<String, String> consumer;
  private KafkaProducer<String, String> producer;
  private ConsumerGroupMetadata group;
  private boolean isConsuming, hasJoined, isRevoked;

  ConsumerDriver(String[] arguments) throws Exception {
    super(arguments);
    String unique = "process-" + ProcessHandle.current().pid();
    consumer = newConsumer(unique);
    acquire(true);
    if ("captured".equals(settings.get("group_metadata"))) {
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
    for (String key : List.of("group.protocol", "max.poll.interval.ms", "group.instance.id")) {
      if (settings.containsKey(key)) config.put(key, settings.get(key));
    }
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }

  @Override String acquire(boolean waits) {
    // Every classic rebalance revokes the partition, so only a listener can detect a loss.
    if (consumer.subscription().isEmpty() && isClassic) consumer.subscribe(List.of(PARTITION.topic()), this);
    if (consumer.subscription().isEmpty()) consumer.subscribe(List.of(PARTITION.topic()));
    isConsuming = hasJoined = false;
    try {
      do poll(); while (!isHeld() && (waits || !hasJoined));
    } catch (KafkaException error) {
      return because("denied", error);
    }
    isConsuming = isHeld();
    isRevoked = false;
    if (!isConsuming) return "denied";
    token = group.generationId();
    return "granted " + token;
  }

  // snippet: Check it in Kafka itself
  ConsumerRecords<String, String> poll() {
    var records = consumer.poll(Duration.ofMillis(200));
    group = consumer.groupMetadata(); // now, because a paused consumer can rejoin unnoticed
    return records;
  }

  void commit(ProducerRecord<String, String> result, Map<TopicPartition, OffsetAndMetadata> offsets) {
    producer.beginTransaction();
    producer.send(result);
    // Throws CommitFailedException if the captured membership has ended. Then abort.
    producer.sendOffsetsToTransaction(offsets, group);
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
      if (!"never".equals(settings.get("learns_of_loss"))) event("lost");
      isConsuming = false;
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
    try {
      if (producer == null) consumer.commitSync(OFFSETS);
      else commit(new ProducerRecord<>("reports", value), OFFSETS);
      return "accepted";
    } catch (KafkaException error) {
      if (producer != null) producer.abortTransaction();
      return because("rejected", error);
    }
  }

  @Override void inject(String fault) throws Exception {
    try (var admin = Admin.create(Map.of("bootstrap.servers", settings.get("address")))) {
      admin.removeMembersFromConsumerGroup(settings.get("lock"), new RemoveMembersFromConsumerGroupOptions()).all().get();
    }
  }

  public static void main(String[] arguments) throws Exception {
    new ConsumerDriver(arguments).serve();
  }
}
