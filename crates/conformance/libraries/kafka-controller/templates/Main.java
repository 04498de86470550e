import java.io.StringReader;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.zk.KafkaZkClient;
import org.apache.kafka.common.utils.Time;
import org.apache.zookeeper.client.ZKClientConfig;

class Main {
  public static void main(String[] arguments) throws Exception {
    var properties = new Properties();
    properties.load(new StringReader("""
        // template: In server.properties
        """));
    properties.put("zookeeper.connect", arguments[0]);
    var config = new KafkaConfig(properties, false);
    try (var client = KafkaZkClient.createZkClient("controller", Time.SYSTEM, config, new ZKClientConfig())) {
      System.out.println("granted timeout " + client.currentZooKeeper().getSessionTimeout());
    }
  }
}
