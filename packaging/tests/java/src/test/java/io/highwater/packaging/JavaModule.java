package io.highwater.packaging;

import java.time.Duration;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * Starts a container with each class of Testcontainers for Kafka, under the names of the other images. Prints a line for
 * each: its id, its address for clients, and what has started it. Leaves them running.
 */
final class JavaModule {
    private static final DockerImageName CONFLUENT = DockerImageName.parse("confluentinc/cp-kafka:7.6.0");

    private JavaModule() {}

    @SuppressWarnings("deprecation") // many suites still use the older class
    public static void main(String[] arguments) {
        start("KafkaContainer", new KafkaContainer("apache/kafka:3.8.0"), 9092);
        start("ConfluentKafkaContainer", new ConfluentKafkaContainer(CONFLUENT), 9092);
        start("the older class", new org.testcontainers.containers.KafkaContainer(CONFLUENT), 9093);
        start(
                "the older class with KRaft",
                new org.testcontainers.containers.KafkaContainer(CONFLUENT).withKraft(),
                9093);
        Runtime.getRuntime().halt(0); // a hook would remove them
    }

    private static void start(String name, GenericContainer<?> container, int port) {
        container.withStartupTimeout(Duration.ofMinutes(4)).start();
        System.out.printf(
                "%s %s:%d %s%n", container.getContainerId(), container.getHost(), container.getMappedPort(port), name);
    }
}
