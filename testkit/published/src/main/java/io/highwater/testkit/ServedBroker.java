package io.highwater.testkit;

import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.test.util.ReflectionTestUtils;

/**
 * Answers those methods of Spring's embedded broker that would use Kafka's server. Its other methods only use clients,
 * and stay Spring's. Methods go by name, because their types differ between versions, and this jar renames Kafka's.
 */
final class ServedBroker {
    static final String START = "afterPropertiesSet";
    static final String END = "destroy";
    static final String ADDRESSES = "getBrokersAsString";
    static final Set<String> METHODS = Set.of(
            START,
            END,
            ADDRESSES,
            "getBrokerAddress",
            "bounce",
            "restart",
            "getKafkaServer",
            "getKafkaServers",
            "getZookeeperConnectionString",
            "getZookeeper",
            "getZooKeeperClient",
            "getZkClient",
            "getCluster");

    /** Older tests pass ZooKeeper's address on, and never connect to it. */
    static final String NO_ZOOKEEPER = "highwater-has-no-zookeeper.invalid:2181";

    private final SpringBroker spring;
    private final PlainBrokers cluster;
    private final KafkaStandIns standIns;

    ServedBroker(SpringBroker spring, PlainBrokers cluster) {
        this.spring = spring;
        this.cluster = cluster;
        this.standIns = new KafkaStandIns(spring, cluster);
        int[] ports = spring.ports();
        Arrays.setAll(
                ports, index -> ports[index] == 0 ? portOf(cluster.addresses().get(index)) : ports[index]);
        spring.setStarted(true);
    }

    /** With ZooKeeper, Spring gives these also while the brokers do not run. */
    static String addressesByPorts(SpringBroker spring) {
        return Arrays.stream(spring.ports())
                .mapToObj(port -> TestListeners.LOOPBACK + ":" + port)
                .collect(Collectors.joining(","));
    }

    String addresses() {
        return spring.usesZooKeeper() ? addressesByPorts(spring) : String.join(",", cluster.addresses());
    }

    void close() {
        spring.setStarted(false);
        cluster.close();
    }

    /** @param argument the method's only one, if it has any */
    @Nullable
    Object call(String method, @Nullable Object argument) {
        switch (method) {
            case START, END -> {} // Spring calls these for each bean, but the cluster has another owner
            case "restart" -> cluster.start(index(argument));
            case "bounce" ->
                indexes()
                        .filter(index -> portOf(cluster.addresses().get(index)) == portOf(String.valueOf(argument)))
                        .forEach(cluster::stop);
            default -> {
                return get(method, argument);
            }
        }
        return null;
    }

    private Object get(String method, @Nullable Object argument) {
        return switch (method) {
            case ADDRESSES -> addresses();
            case "getBrokerAddress" -> {
                Object[] all = ReflectionTestUtils.invokeMethod(spring.instance(), "getBrokerAddresses");
                yield Objects.requireNonNull(all)[index(argument)];
            }
            case "getKafkaServer" -> standIns.server(index(argument));
            case "getKafkaServers" -> indexes().mapToObj(standIns::server).toList();
            case "getCluster" -> standIns.testKit();
            case "getZookeeperConnectionString" -> NO_ZOOKEEPER;
            default -> throw KafkaStandIns.onlyOfKafka(method);
        };
    }

    private IntStream indexes() {
        return IntStream.range(0, cluster.addresses().size());
    }

    private static int index(@Nullable Object argument) {
        return (int) Objects.requireNonNull(argument);
    }

    private static int portOf(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }
}
