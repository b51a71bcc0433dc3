package io.highwater.testkit;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.objenesis.ObjenesisStd;
import org.springframework.util.ReflectionUtils;

/**
 * The fields of one of Spring's embedded brokers. Most have no getter, but they have the same names in all three of
 * Spring's classes, from version 2.3 on.
 */
record SpringBroker(Object instance) {
    static final String PACKAGE = "org.springframework.kafka.test.";

    /** Whether Spring would start Kafka with ZooKeeper, and not in KRaft mode. */
    boolean usesZooKeeper() {
        return ReflectionUtils.findField(springClass(), "zookeeper") != null;
    }

    int count() {
        return (int) required("count");
    }

    int partitions() {
        return (int) required("partitionsPerTopic");
    }

    boolean controlledShutdown() {
        return (boolean) required("controlledShutdown");
    }

    /** Spring's own array, with 0 for any free port. */
    int[] ports() {
        return (int[]) required("kafkaPorts");
    }

    List<String> topics() {
        return ((Collection<?>) required("topics"))
                .stream().map(String::valueOf).toList();
    }

    /** A copy. */
    Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>();
        ((Map<?, ?>) required("brokerProperties")).forEach((name, value) -> settings.put(text(name), text(value)));
        return settings;
    }

    /** The system property for the addresses. */
    @Nullable
    String addressProperty() {
        return (String) ReflectionUtils.getField(field("brokerListProperty"), instance);
    }

    /** Spring adds topics only if the field for its server is set. It gets an empty object, which nothing uses. */
    void setStarted(boolean started) {
        ReflectionUtils.setField(
                serverField(), instance, started ? new ObjenesisStd().newInstance(serverType()) : null);
    }

    Class<?> serverType() {
        return serverField().getType();
    }

    /** Whether the project's Kafka is older than 4, which has no server for ZooKeeper. */
    boolean hasKafka3() {
        return springClass().getResource("/kafka/server/KafkaServer.class") != null;
    }

    private Field serverField() {
        return field(usesZooKeeper() ? "zookeeper" : "cluster");
    }

    /** Without the subclasses of tests, which can have fields of the same names. */
    Class<?> springClass() {
        Class<?> type = instance.getClass();
        while (type.getSuperclass() != Object.class) {
            type = type.getSuperclass();
        }
        return type;
    }

    private Object required(String name) {
        return Objects.requireNonNull(ReflectionUtils.getField(field(name), instance), name);
    }

    private Field field(String name) {
        Field field = ReflectionUtils.findField(springClass(), name);
        if (field == null) {
            throw new IllegalStateException("Highwater does not support this version of spring-kafka-test: "
                    + springClass().getSimpleName() + " has no field " + name);
        }
        field.setAccessible(true);
        return field;
    }

    private static String text(Object value) {
        if (value instanceof Collection<?> list) {
            return list.stream().map(SpringBroker::text).collect(Collectors.joining(","));
        }
        return value instanceof Class<?> type
                ? type.getName()
                : value.toString().trim();
    }
}
