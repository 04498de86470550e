import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;

/** The driver for a transactional producer. The lock is its `transactional.id`. */
class ProducerDriver extends Driver {
  private static final String TOPIC = "reports";

  private String transactionalId = "process-" + ProcessHandle.current().pid();
  private KafkaProducer<String, String> producer;
  /** The exception that revealed a newer producer. */
  private KafkaException fencedBy;
  /** The record that was sent right after `acquire`, whose transaction the next write commits. */
  private String pending;

  ProducerDriver(String[] arguments) throws Exception {
    super(arguments);
    acquire(true);
    writeGuarded("warm-up");
    release();
    transactionalId = settings.get("lock");
  }

  @Override String acquire(boolean waits) throws Exception {
    // A producer can be initialized only once.
    producer = new KafkaProducer<>(Map.of("bootstrap.servers", settings.get("address"), "transactional.id", transactionalId),
        new StringSerializer(), new StringSerializer());
    try {
      producer.initTransactions();
    } catch (TimeoutException error) {
      return because("denied", error);
    }
    // The producer has no public accessor for its epoch.
    token = ((ProducerIdAndEpoch) field(field(producer, "transactionManager"), "producerIdAndEpoch")).epoch;
    if (settings.get("identity").equals(settings.get("sends_early"))) {
      pending = transactionalId;
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(TOPIC, pending)).get();
    }
    return "granted " + token;
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    var field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  // snippet: Check it in Kafka itself
  // At startup, producer.initTransactions() fences earlier producers with this transactional.id.
  boolean publish(ProducerRecord<String, String> record) {
    try {
      producer.beginTransaction();
      producer.send(record);
      producer.commitTransaction(); // consumers need isolation.level=read_committed
      return true;
    } catch (ProducerFencedException | InvalidProducerEpochException error) {
      fencedBy = error; // a newer producer has taken over
      producer.close();
      return false;
    }
  }
  // end

  @Override String writeGuarded(String value) {
    if (pending == null) return publish(new ProducerRecord<>(TOPIC, value)) ? "accepted" : because("rejected", fencedBy);
    try {
      producer.commitTransaction();
      return "accepted";
    } catch (KafkaException error) {
      return because(settings.containsKey("asks_reader") && isVisible(pending) ? "accepted" : "rejected", error);
    } finally {
      pending = null;
    }
  }

  /** Returns whether a consumer with default settings receives the record. */
  private boolean isVisible(String value) {
    try (var consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", settings.get("address")),
        new StringDeserializer(), new StringDeserializer())) {
      var partitions = List.of(new TopicPartition(TOPIC, 0));
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      for (var record : consumer.poll(Duration.ofSeconds(5))) {
        if (record.value().equals(value)) return true;
      }
      return false;
    }
  }

  @Override boolean isHeld() {
    throw new UnsupportedOperationException();
  }

  @Override void release() {
    producer.close();
  }

  @Override void inject(String fault) throws Exception {
    try (var admin = Admin.create(Map.of("bootstrap.servers", settings.get("address")))) {
      admin.fenceProducers(List.of(transactionalId)).all().get();
    }
  }

  public static void main(String[] arguments) throws Exception {
    new ProducerDriver(arguments).serve();
  }
}
