package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.boot.StartRefusedException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("portable")
class HighwaterTestClusterTest {
    @Test
    void aRecordIsWrittenAndRead() {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder().start()) {
            cluster.createTopic("orders", 1);

            TestClients.write(cluster, "orders", "a", "b");

            assertThat(TestClients.read(cluster, "orders", 2)).containsExactly("a", "b");
        }
    }

    @Test
    void aTopicThatAClientCreatesSurvivesItsLeader() {
        try (HighwaterTestCluster cluster =
                HighwaterTestCluster.builder().brokers(3).start()) {
            TestClients.write(cluster, "orders", "a");
            cluster.await("orders", 0, PartitionCondition.inSyncReplicas(1, 2, 3));

            cluster.leaderOf("orders", 0).kill();
            TestClients.write(cluster, "orders", "b");

            assertThat(TestClients.read(cluster, "orders", 2)).containsExactly("a", "b");
        }
    }

    @Test
    void aMeterRegistryHasTheMetersOfEachRunningBroker() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(2)
                .meterRegistry(registry)
                .start()) {
            cluster.createTopic("orders", 1);

            TestClients.write(cluster, "orders", "a");

            String leader = Integer.toString(cluster.leaderOf("orders", 0).id());
            // It is counted a moment after the client has its answer.
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(registry.get("highwater.requests")
                                    .tags("broker", leader, "api", "Produce")
                                    .functionTimer()
                                    .count())
                            .isPositive());

            cluster.broker(2).stop();
            assertThat(registry.find("highwater.requests").tag("broker", "1").meters())
                    .isNotEmpty();
            assertThat(registry.find("highwater.requests").tag("broker", "2").meters())
                    .isEmpty();
        }
    }

    @Test
    void recordsTopicsAndTheAddressAreTheSameAfterARestart() {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder().start()) {
            String address = cluster.bootstrapServers();
            cluster.createTopic("orders", 1);
            TestClients.write(cluster, "orders", "before");

            cluster.broker(1).restart();

            TestClients.write(cluster, "orders", "after");
            assertThat(cluster.bootstrapServers()).isEqualTo(address);
            assertThat(TestClients.read(cluster, "orders", 2)).containsExactly("before", "after");
        }
    }

    @Test
    void severalClustersRunAtTheSameTime() {
        try (HighwaterTestCluster one = HighwaterTestCluster.builder().start();
                HighwaterTestCluster other = HighwaterTestCluster.builder().start()) {
            one.createTopic("orders", 1);
            other.createTopic("orders", 1);

            TestClients.write(one, "orders", "one");
            TestClients.write(other, "orders", "other");

            assertThat(TestClients.read(one, "orders", 1)).containsExactly("one");
            assertThat(TestClients.read(other, "orders", 1)).containsExactly("other");
        }
    }

    @Test
    void aClusterOfSeveralBrokersWorksWithoutOneOfThem() throws Exception {
        try (HighwaterTestCluster cluster =
                HighwaterTestCluster.builder().brokers(3).start()) {
            assertThat(TestClients.admin(cluster).describeCluster().nodes().get())
                    .hasSize(3);

            cluster.broker(1).stop();
            cluster.createTopic("orders", 2);
            cluster.broker(1).start();

            assertThat(TestClients.partitionCount(cluster, "orders")).isEqualTo(2);
        }
    }

    @Test
    void ifOneBrokerCannotStartTheOthersAreStopped(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("broker-2"), "in the way");
        HighwaterTestCluster.Builder cluster =
                HighwaterTestCluster.builder().brokers(3).directory(directory);

        assertThatThrownBy(cluster::start)
                .isInstanceOf(StartRefusedException.class)
                .hasStackTraceContaining("not a directory");
    }

    @Test
    void settingsAreUsedByTheBroker() {
        try (HighwaterTestCluster cluster =
                HighwaterTestCluster.builder().config("num.partitions", "7").start()) {
            TestClients.write(cluster, "made-by-use", "a");

            assertThat(TestClients.partitionCount(cluster, "made-by-use")).isEqualTo(7);
        }
    }

    @Test
    void aClusterWithALoginHasItsSecurityProtocol() {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .config("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
                .config("sasl.enabled.mechanisms", "PLAIN")
                .config("sasl.mechanism.inter.broker.protocol", "PLAIN")
                .config(
                        "listener.name.plaintext.plain.sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required"
                                + " username=broker password=hidden user_broker=hidden;")
                .start()) {
            assertThat(cluster.securityProtocol()).isEqualTo("SASL_PLAINTEXT");
        }
    }

    @Test
    void settingsOfABrokerThatDoesNotExistAreRefused() {
        HighwaterTestCluster.Builder cluster =
                HighwaterTestCluster.builder().brokers(3).config(4, "num.partitions", "7");

        assertThatThrownBy(cluster::start)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("there are settings for broker 4, but the ids are 1 to 3");
    }

    @Test
    void aGivenDirectoryIsLockedAndNotDeleted(@TempDir Path directory) {
        try (HighwaterTestCluster cluster =
                HighwaterTestCluster.builder().directory(directory).start()) {
            String logs = cluster.broker(1).directory().toString();
            HighwaterTestCluster.Builder second = HighwaterTestCluster.builder().directory(directory);

            assertThatThrownBy(second::start)
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining(logs, "locked");
        }

        assertThat(directory).isNotEmptyDirectory();
    }

    @Test
    void closingThreeBrokersWithFaultsLeavesNoThreadsOrFiles() {
        useThree();
        List<String> threadsBefore = ProcessResources.threads();
        List<String> filesBefore = ProcessResources.openFiles();

        useThree();

        ProcessResources.awaitNoneBut(threadsBefore, ProcessResources::threads);
        ProcessResources.awaitNoneBut(filesBefore, ProcessResources::openFiles);
    }

    /** Kills one broker, and closes the cluster while another one is paused, a link is cut and requests are held. */
    private static void useThree() {
        try (HighwaterTestCluster cluster =
                HighwaterTestCluster.builder().brokers(3).start()) {
            cluster.createTopic("orders", 3);
            TestClients.write(cluster, "orders", "a", "b");
            cluster.broker(1).kill();
            cluster.broker(1).start();
            cluster.broker(2).kill();
            cluster.cut(1, 3);
            cluster.broker(3).requests("API_VERSIONS").hold();
            cluster.broker(3).pause();
        }
    }

    @Test
    void aClosedClusterLeavesNoThreadsOrFiles() {
        // After the first cluster, the JVM and its libraries have everything that they keep until the end.
        use();
        List<String> threadsBefore = ProcessResources.threads();
        List<String> filesBefore = ProcessResources.openFiles();

        TestBroker broker = use();

        ProcessResources.awaitNoneBut(threadsBefore, ProcessResources::threads);
        ProcessResources.awaitNoneBut(filesBefore, ProcessResources::openFiles);
        assertThat(broker.directory().getParent()).doesNotExist();
        assertThatThrownBy(() -> connect(broker)).isInstanceOf(ConnectException.class);
    }

    /** Uses all functions of a cluster and closes it. */
    private static TestBroker use() {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder().start()) {
            cluster.createTopic("orders", 3);
            TestClients.write(cluster, "orders", "a");
            TestClients.read(cluster, "orders", 1);
            return cluster.broker(1);
        }
    }

    private static void connect(TestBroker broker) throws IOException {
        int port = Integer.parseInt(broker.address().substring(broker.address().indexOf(':') + 1));
        new Socket(InetAddress.getLoopbackAddress(), port).close();
    }
}
