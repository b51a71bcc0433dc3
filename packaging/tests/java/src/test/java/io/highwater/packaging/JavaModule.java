package io.highwater.packaging;

import java.time.Duration;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.builder.Transferable;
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

    @SuppressWarnings("deprecation")
    public static void main(String[] arguments) {
        start("KafkaContainer", 9092, new KafkaContainer("apache/kafka:3.8.0") {
            @Override
            public void copyFileToContainer(Transferable file, String path) {
                whilePaused(this, () -> super.copyFileToContainer(file, path));
            }
        });
        start("ConfluentKafkaContainer", 9092, new ConfluentKafkaContainer(CONFLUENT) {
            @Override
            public void copyFileToContainer(Transferable file, String path) {
                whilePaused(this, () -> super.copyFileToContainer(file, path));
            }
        });
        start("the older class", 9093, older());
        start("the older class with KRaft", 9093, older().withKraft());
        Runtime.getRuntime().halt(0); // a hook would remove them
    }

    @SuppressWarnings("deprecation") // many suites still use the older class
    private static org.testcontainers.containers.KafkaContainer older() {
        return new org.testcontainers.containers.KafkaContainer(CONFLUENT) {
            @Override
            public void copyFileToContainer(Transferable file, String path) {
                whilePaused(this, () -> super.copyFileToContainer(file, path));
            }
        };
    }

    /**
     * The module's shell runs the start script as soon as its name exists. If Docker still writes it, the container ends
     * with "Text file busy", before any code of the image has run.
     */
    private static void whilePaused(GenericContainer<?> container, Runnable copy) {
        container
                .getDockerClient()
                .pauseContainerCmd(container.getContainerId())
                .exec();
        copy.run();
        container
                .getDockerClient()
                .unpauseContainerCmd(container.getContainerId())
                .exec();
    }

    private static void start(String name, int port, GenericContainer<?> container) {
        container.withStartupTimeout(Duration.ofMinutes(4)).start();
        System.out.printf(
                "%s %s:%d %s%n", container.getContainerId(), container.getHost(), container.getMappedPort(port), name);
    }
}
