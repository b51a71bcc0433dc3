package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixed ports, listeners that a test names, and advertised addresses. */
@Tag("long")
class AddressesTest {
    /** As tests for Spring's embedded broker have them. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "PLAINTEXT://localhost:%d",
                "external://127.0.0.1:%d",
                "CONTROLLER://127.0.0.1:0, PLAINTEXT://127.0.0.1:%d, OTHER://127.0.0.1:0"
            })
    void theFirstListenerForClientsGivesTheAddress(String listeners) {
        int port = freePort();
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .config("listeners", listeners.replace("%d", Integer.toString(port)))
                .config("port", Integer.toString(port))
                .topic("orders", 1)
                .start()) {
            cluster.broker(1).restart();
            TestClients.write(cluster, "orders", "a");

            assertThat(cluster.bootstrapServers()).endsWith(":" + port);
            assertThat(cluster.records("orders")).hasSize(1);
        }
    }

    @Test
    void eachBrokerHasItsPortAndTheNextClusterGetsItAtOnce() {
        int[] ports = {freePort(), 0};
        for (int round = 0; round < 2; round++) {
            try (var cluster =
                    HighwaterTestCluster.builder().brokers(2).ports(ports).start()) {
                TestClients.write(cluster, "orders", "a");

                assertThat(cluster.broker(1).address()).isEqualTo("127.0.0.1:" + ports[0]);
            }
        }
    }

    @Test
    void whatCannotWorkIsRefused() throws IOException {
        try (ServerSocket other =
                new ServerSocket(freePort(), 1, ReservedPort.address(0).getAddress())) {
            Map<String, HighwaterTestCluster.Builder> wrong = Map.of(
                    "Another program or cluster may have the port", builder(1).ports(other.getLocalPort()),
                    "a port is 0 to 65535", builder(1).ports(70_000),
                    "but the ports are [19092]", builder(2).ports(19_092),
                    "but the ports are [19092, 19092]", builder(2).ports(19_092, 19_092),
                    "cannot share listeners", builder(2).config("listeners", "PLAINTEXT://localhost:19092"),
                    "do not go together", builder(1).ports(19_092).config("listeners", "PLAINTEXT://localhost:0"),
                    "allowed is NAME://HOST:PORT", builder(1).config("listeners", "localhost:19092"),
                    "2 brokers, but 1 addresses", builder(2).advertise(List.of("kafka:19092")),
                    "no client can connect", builder(1).advertise(List.of("0.0.0.0")),
                    "HOST or HOST:PORT", builder(1).advertise(List.of("PLAINTEXT://kafka:19092")));

            assertThatThrownBy(
                            builder(1).listenOn("0.0.0.0").config("advertised.listeners", "PLAINTEXT://kafka:1")::start)
                    .hasMessageContaining("not with the setting advertised.listeners");
            assertThatThrownBy(builder(1).config("node.id", "7")::start)
                    .hasMessageContaining("leave the setting node.id out");
            wrong.forEach(
                    (reason, builder) -> assertThatThrownBy(builder::start).hasMessageContaining(reason));
        }
    }

    /** Nothing listens at the advertised addresses, as inside a container with mapped ports. */
    @Test
    @HighwaterCluster(brokers = 3, topics = "orders")
    void brokersAndKitDoNotNeedTheAdvertisedAddresses(HighwaterTestCluster cluster, @TempDir Path directory)
            throws Exception {
        String bound = cluster.bootstrapServers();
        List<String> mapped = List.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3");

        cluster.advertise(mapped);
        cluster.produce("orders", Files.writeString(directory.resolve("lines"), "a"));

        assertThat(cluster.bootstrapServers()).isEqualTo(String.join(",", mapped));
        cluster.await("orders", 0, PartitionCondition.fullyReplicated().and(PartitionCondition.highWatermark(1)));
        cluster.reset();
        int added = cluster.addBroker().id();
        cluster.createTopic("more", List.of(List.of(1, added), List.of(added, 1)), Map.of());
        cluster.produce("more", Files.writeString(directory.resolve("lines"), "a\ta\nb\tb\nc\tc\nd\td"));
        for (int partition = 0; partition < 2; partition++) {
            cluster.await("more", partition, PartitionCondition.fullyReplicated());
        }

        cluster.advertise(List.of("localhost"));

        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bound))) {
            assertThat(admin.describeCluster().nodes().get())
                    .extracting(Node::host)
                    .containsOnly("localhost");
        }
    }

    @Test
    @HighwaterCluster(
            topics = "orders",
            config = {
                "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN",
                "sasl.mechanism.inter.broker.protocol=PLAIN",
                "listener.name.plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule"
                        + " required username=broker password=hidden user_broker=hidden;"
            })
    void theKitNeedsNoLogin(HighwaterTestCluster cluster, @TempDir Path directory) throws IOException {
        cluster.produce("orders", Files.writeString(directory.resolve("lines"), "a"));

        assertThat(cluster.securityProtocol()).isEqualTo("SASL_PLAINTEXT");
        assertThat(cluster.records("orders")).hasSize(1);
    }

    private static HighwaterTestCluster.Builder builder(int brokers) {
        return HighwaterTestCluster.builder().brokers(brokers);
    }

    private static int freePort() {
        try (ReservedPort port = ReservedPort.free()) {
            return port.number();
        }
    }
}
