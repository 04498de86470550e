import java.io.StringReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

class Main {
  /** Kafka's jars lack its scripts, so a function calls the class that the script would. */
  private static final String SCRIPT = """
      kafka-configs.sh() { java -cp "$TOOL_JARS/*" org.apache.kafka.tools.ConfigCommand "$@" >&2; }
      // template: Configure the group
      """;

  // template: Write in a transaction

  public static void main(String[] arguments) throws Exception {
    var properties = new Properties();
    properties.load(new StringReader("""
        // template: In consumer.properties
        """));
    properties.putAll(Map.of("bootstrap.servers", arguments[0],
        "key.deserializer", StringDeserializer.class, "value.deserializer", StringDeserializer.class));
    try (var consumer = new KafkaConsumer<String, String>(properties);
        var admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
      admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
      var shell = new ProcessBuilder("bash", "-c", SCRIPT).inheritIO();
      shell.environment().put("BROKER", arguments[0]);
      if (shell.start().waitFor() != 0) throw new IllegalStateException("kafka-configs.sh failed");

      consumer.subscribe(List.of("orders"));
      while (consumer.assignment().isEmpty()) consumer.poll(Duration.ofMillis(100));
      GroupType type = admin.describeConsumerGroups(List.of("report")).all().get().get("report").type();
      System.out.println("joined " + type);
      var config = new ConsumerConfig(properties);
      System.out.println("poll interval " + config.getInt("max.poll.interval.ms"));
      if (type == GroupType.CLASSIC) {
        System.out.println("session timeout " + config.getInt("session.timeout.ms"));
        System.out.println("heartbeat interval " + config.getInt("heartbeat.interval.ms"));
      } else {
        var group = new ConfigResource(ConfigResource.Type.GROUP, "report");
        var groupConfig = admin.describeConfigs(List.of(group)).all().get().get(group);
        System.out.println("session timeout " + groupConfig.get("consumer.session.timeout.ms").value());
      }
      // with: lock-key
      var producer = new KafkaProducer<>(Map.of("bootstrap.servers", arguments[0], "transactional.id", "A"),
          new StringSerializer(), new StringSerializer());
      producer.initTransactions();
      var metadata = consumer.groupMetadata();
      var result = new ProducerRecord<String, String>("orders", "result");
      var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0));
      System.out.println("holder writes " + write(producer, metadata, result, offsets));
      consumer.close();
      System.out.println("former holder writes " + write(producer, metadata, result, offsets));
      // end
    }
  }
}
