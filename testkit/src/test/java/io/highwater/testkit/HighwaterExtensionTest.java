package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtensionContext;

@HighwaterCluster(config = {"num.partitions=2", "auto.create.topics.enable=false"})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HighwaterExtensionTest {
    @Test
    @Order(1)
    void injectsTheClusterAndItsAddress(HighwaterTestCluster cluster, @BootstrapServers String servers) {
        cluster.createTopic("shared", 1);

        assertThat(servers).isEqualTo(cluster.bootstrapServers()).startsWith("127.0.0.1:");
    }

    @Test
    @Order(2)
    void allTestsOfAClassShareACluster(HighwaterTestCluster cluster) {
        assertThat(TestClients.partitionCount(cluster, "shared")).isEqualTo(1);
    }

    @Test
    @Order(3)
    @HighwaterCluster
    void aTestMethodCanHaveItsOwnCluster(HighwaterTestCluster cluster) throws Exception {
        assertThat(TestClients.admin(cluster).listTopics().names().get()).isEmpty();
    }

    @Test
    @Order(3)
    @HighwaterCluster(bootstrapServersProperty = "shop.servers")
    void aSystemPropertyCanGetTheAddress() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", System.getProperty("shop.servers")))) {
            assertThat(admin.describeCluster().nodes().get()).hasSize(1);
        }
    }

    @AfterAll
    static void thatPropertyEndsWithItsTest() {
        assertThat(System.getProperty("shop.servers")).isNull();
    }

    /** If JUnit did not close the cluster, its brokers would run until the end of the JVM. */
    @Test
    @Order(4)
    @SuppressWarnings("deprecation")
    void everyJUnitSince510ClosesTheCluster() {
        assertThat(ExtensionContext.Store.CloseableResource.class).isAssignableFrom(HighwaterExtension.Running.class);
    }
}
