package io.highwater.testkit;

import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.Factory;
import org.springframework.cglib.proxy.MethodInterceptor;
import org.springframework.objenesis.ObjenesisStd;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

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

    ServedBroker(SpringBroker spring, PlainBrokers cluster) {
        this.spring = spring;
        this.cluster = cluster;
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
            case "getKafkaServer" -> asKafkaServer(index(argument));
            case "getKafkaServers" -> indexes().mapToObj(this::asKafkaServer).toList();
            case "getZookeeperConnectionString" -> NO_ZOOKEEPER;
            default -> throw onlyOfKafka(method);
        };
    }

    /** One that can only be stopped and started, as tests of outages do. */
    private Object asKafkaServer(int index) {
        Enhancer subclass = new Enhancer();
        subclass.setSuperclass(ClassUtils.resolveClassName(
                "kafka.server.KafkaServer", spring.springClass().getClassLoader()));
        subclass.setCallbackType(MethodInterceptor.class);
        Class<?> type = subclass.createClass();
        Factory server = (Factory) new ObjenesisStd().newInstance(type);
        server.setCallback(0, (MethodInterceptor) (self, method, arguments, inherited) -> {
            switch (method.getName()) {
                case "startup" -> cluster.start(index);
                case "shutdown" -> cluster.stop(index);
                case "awaitShutdown" -> {} // stop() has waited
                case "equals", "hashCode", "toString" -> {
                    return inherited.invokeSuper(self, arguments);
                }
                default -> throw onlyOfKafka("KafkaServer." + method.getName());
            }
            return null;
        });
        return server;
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

    private static UnsupportedOperationException onlyOfKafka(String method) {
        return new UnsupportedOperationException(method + "() needs Kafka's own server, but Highwater serves this test."
                + " Use an Admin client, or run @EmbeddedKafka on Kafka with -D" + SpringBrokerCalls.ENABLED
                + "=false");
    }
}
