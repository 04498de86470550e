import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import kafka.cluster.Broker;
import kafka.controller.ControllerState;
import kafka.controller.KafkaController;
import kafka.controller.MockEvent;
import kafka.server.*;
import kafka.server.metadata.ZkMetadataCache;
import kafka.zk.BrokerInfo;
import kafka.zk.KafkaZkClient;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.apache.kafka.common.requests.UpdateMetadataResponse;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.apache.zookeeper.*;
import org.apache.zookeeper.client.ZKClientConfig;
import scala.Option;
import scala.runtime.BoxedUnit;

/**
 * The driver for Kafka's controller. It starts the controller as a broker does, but without the
 * rest of the broker, whose startup would take seconds.
 */
class ControllerDriver extends Driver {
  /** The id of the full broker that one driver may host to receive the controllers' requests. */
  private static final int BROKER_ID = 999;

  private KafkaConfig config;
  private KafkaZkClient client;
  private volatile KafkaController controller;
  private boolean isLeading;
  private int epochVersion;

  ControllerDriver(String[] arguments) throws Exception {
    super(arguments);
    int id = Math.floorMod(settings.get("identity").hashCode(), BROKER_ID);
    connect(id, "warm-up-" + ProcessHandle.current().pid());
    elect();
    release();
    if (settings.get("identity").equals(settings.get("hosts_broker"))) startBroker();
    config = config(id, settings.get("lock"));
    client = null;
    var watcher = new Thread(this::reportChanges);
    watcher.setDaemon(true);
    watcher.start();
  }

  private KafkaConfig config(int id, String cluster) {
    return new KafkaConfig(Map.of("broker.id", id, "zookeeper.connect", settings.get("address") + "/" + cluster,
        "listeners", "PLAINTEXT://127.0.0.1:0", "log.cleaner.enable", false,
        "log.dirs", System.getProperty("java.io.tmpdir") + "/" + ProcessHandle.current().pid()), false);
  }

  private void connect(int id, String cluster) {
    config = config(id, cluster);
    client = KafkaZkClient.createZkClient("controller", Time.SYSTEM, config, new ZKClientConfig());
    client.createTopLevelPaths();
  }

  /** Starts a full broker, and withdraws it from the election. */
  private void startBroker() throws Exception {
    var broker = new KafkaServer(config(BROKER_ID, settings.get("lock")), Time.SYSTEM, Option.empty(), false);
    broker.startup();
    while (broker.metadataCache().getControllerId().isEmpty()) Thread.sleep(20);
    broker.kafkaController().shutdown();
    broker.zkClient().currentZooKeeper().delete("/controller", -1);
  }

  @Override String acquire(boolean waits) throws Exception {
    String answer = elect();
    if (settings.containsKey("blocks_events")) blockEvents();
    return answer;
  }

  /** Occupies the controller's event thread, so that it neither resigns nor starts an election. */
  private void blockEvents() {
    controller.eventManager().put(new MockEvent(ControllerState.ControllerChange$.MODULE$) {
      @Override public void process() {
        Time.SYSTEM.sleep(Long.MAX_VALUE);
      }

      @Override public void preempt() {}
    });
  }

  private String elect() throws Exception {
    if (client == null) connect(config.brokerId(), settings.get("lock"));
    // Nothing listens on this port, so the controller's requests to its own broker stay queued.
    var broker = new Broker(config.brokerId(), "127.0.0.1", 1, new ListenerName("PLAINTEXT"), SecurityProtocol.PLAINTEXT);
    var info = new BrokerInfo(broker, 5, -1);
    long brokerEpoch;
    try {
      brokerEpoch = client.registerBroker(info);
    } catch (Exception error) {
      if (error instanceof KeeperException.NodeExistsException) return because("denied", error);
      throw error;
    }
    var features = BrokerFeatures.createEmpty();
    var cache = new ZkMetadataCache(config.brokerId(), config.interBrokerProtocolVersion(), features, false);
    new FinalizedFeatureChangeListener(cache, client).initOrThrow(config.zkConnectionTimeoutMs());
    controller = new KafkaController(config, client, Time.SYSTEM, new Metrics(), info, brokerEpoch, null, features, cache, Option.empty());
    controller.startup();
    while (!controller.isActive()) Thread.sleep(20);
    return lead();
  }

  private synchronized String lead() {
    isLeading = true;
    token = controller.epoch();
    epochVersion = controller.controllerContext().epochZkVersion();
    return "granted " + token;
  }

  /** Reports each resignation and each later election. */
  private void reportChanges() {
    for (boolean hasResigned = false; ; Time.SYSTEM.sleep(50)) {
      synchronized (this) {
        if (isLeading && (!controller.isActive() || controller.epoch() != token)) {
          isLeading = false;
          hasResigned = true;
          event("lost");
        } else if (hasResigned && !isLeading && controller.isActive()) {
          event(lead());
        }
      }
    }
  }

  @Override boolean isHeld() {
    return controller.isActive();
  }

  @Override synchronized void release() {
    isLeading = false;
    controller.shutdown();
    client.close();
  }

  @Override String write(String value, String key) throws Exception {
    if (!settings.containsKey("hosts_broker")) return super.write(value, key);
    var request = new UpdateMetadataRequest.Builder(ApiKeys.UPDATE_METADATA.latestVersion(), config.brokerId(),
        (int) token, Long.MAX_VALUE, List.of(), List.of(), Map.of());
    var result = new CompletableFuture<Errors>();
    // A new controller is active shortly before it has connected to the brokers.
    Thread.sleep(500);
    controller.controllerChannelManager().sendRequest(BROKER_ID, request, response -> {
      result.complete(((UpdateMetadataResponse) response).error());
      return BoxedUnit.UNIT;
    });
    return result.get() == Errors.NONE ? "accepted" : "rejected # " + result.get();
  }

  @Override String writeGuarded(String value) throws Exception {
    int version = epochVersion;
    while (true) {
      try {
        return update(client.currentZooKeeper(), version, "/config", value.getBytes()) ? "accepted" : "rejected";
      } catch (KeeperException.ConnectionLossException | KeeperException.SessionExpiredException error) {
        // Kafka opens a new session, so only the epoch can stop the write.
        Thread.sleep(100);
      }
    }
  }

  // snippet: Check it in ZooKeeper itself
  // Kafka's controller guards its writes this way. Its election set /controller_epoch to epochVersion.
  boolean update(ZooKeeper zk, int epochVersion, String path, byte[] data)
      throws KeeperException, InterruptedException {
    try {
      zk.multi(List.of(Op.check("/controller_epoch", epochVersion), Op.setData(path, data, -1)));
      return true;
    } catch (KeeperException.BadVersionException error) {
      return false; // another controller has been elected
    }
  }
  // end

  @Override void inject(String fault) throws Exception {
    connect(config.brokerId(), settings.get("lock"));
    client.currentZooKeeper().delete("/controller", -1);
  }

  public static void main(String[] arguments) throws Exception {
    new ControllerDriver(arguments).serve();
  }
}
