import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.serialization.StringSerializer;

class Main {
  // template: Write in a transaction

  public static void main(String[] arguments) throws Exception {
    var properties = new Properties();
    properties.load(new StringReader("""
        // template: In producer.properties
        """));
    properties.putAll(Map.of("bootstrap.servers", arguments[0],
        "key.serializer", StringSerializer.class, "value.serializer", StringSerializer.class));
    try (var producer = new KafkaProducer<String, String>(properties);
        var admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
      producer.initTransactions();
      System.out.println("request timeout " + new ProducerConfig(properties).getInt("request.timeout.ms"));
      System.out.println("epoch " + admin.describeTransactions(List.of("report")).description("report").get().producerEpoch());
      var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
      var config = admin.describeConfigs(List.of(broker)).all().get().get(broker);
      System.out.println("id expiration " + config.get("transactional.id.expiration.ms").value());
      // with: lock-key
      admin.createTopics(List.of(new org.apache.kafka.clients.admin.NewTopic("data", 1, (short) 1))).all().get();
      var record = new ProducerRecord<String, String>("data", "body");
      System.out.println("holder writes " + write(producer, record));
      new KafkaProducer<String, String>(properties).initTransactions();
      System.out.println("former holder writes " + write(producer, record));
      // end
    }
  }
}
