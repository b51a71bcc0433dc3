package io.highwater.testkit;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.Factory;
import org.springframework.cglib.proxy.MethodInterceptor;
import org.springframework.objenesis.ObjenesisStd;
import org.springframework.util.ClassUtils;

/** Objects of Kafka's server classes with which a test can only stop and start brokers, as tests of outages do. */
record KafkaStandIns(SpringBroker spring, PlainBrokers cluster) {
    private interface Answer extends Supplier<@Nullable Object> {}

    /** A {@code KafkaServer} with ZooKeeper, and else a {@code BrokerServer}. */
    Object server(int index) {
        String name = spring.usesZooKeeper() ? "kafka.server.KafkaServer" : "kafka.server.BrokerServer";
        return standIn(
                ClassUtils.resolveClassName(name, spring.springClass().getClassLoader()),
                Map.of(
                        "startup", doing(() -> cluster.start(index)),
                        "shutdown", doing(() -> cluster.stop(index)),
                        "awaitShutdown", doing(() -> {}))); // stop() has waited
    }

    /** A {@code KafkaClusterTestKit}, whose brokers have ids from 0. */
    Object testKit() {
        Map<Integer, Object> brokers = new TreeMap<>();
        for (int index = 0; index < cluster.addresses().size(); index++) {
            brokers.put(index, server(index));
        }
        return standIn(
                spring.serverType(),
                Map.of(
                        "brokers", () -> brokers,
                        "bootstrapServers", () -> String.join(",", cluster.addresses()),
                        "waitForReadyBrokers", doing(() -> {}))); // start() has waited
    }

    static UnsupportedOperationException onlyOfKafka(String method) {
        return new UnsupportedOperationException(method + "() needs Kafka's own server, but Highwater serves this test."
                + " Leave this class to Kafka with brokerProperties = \"" + SpringBrokerCalls.ENABLED
                + "=false\", or all with -D" + SpringBrokerCalls.ENABLED + "=false");
    }

    private static Answer doing(Runnable action) {
        return () -> {
            action.run();
            return null;
        };
    }

    private static Object standIn(Class<?> type, Map<String, Answer> methods) {
        Enhancer subclass = new Enhancer() {
            @Override
            @SuppressWarnings("rawtypes")
            protected void filterConstructors(Class superclass, List constructors) {
                constructors.clear(); // none is called, and some of these classes have only private ones
            }
        };
        subclass.setSuperclass(type);
        subclass.setCallbackType(MethodInterceptor.class);
        Class<?> generated = subclass.createClass();
        Factory standIn = (Factory) new ObjenesisStd().newInstance(generated);
        standIn.setCallback(0, (MethodInterceptor) (self, method, arguments, inherited) -> {
            Answer answer = methods.get(method.getName());
            if (answer != null) {
                return answer.get();
            }
            if (method.getDeclaringClass() == Object.class) {
                return inherited.invokeSuper(self, arguments);
            }
            throw onlyOfKafka(type.getSimpleName() + "." + method.getName());
        });
        return standIn;
    }
}
