package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The port is below those that the kit chooses. */
@HighwaterCluster(ports = 14_092, topics = "orders")
class FixedPortTest {
    private static Set<String> topics = Set.of();

    @BeforeAll
    static void listTopics() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:14092"))) {
            topics = admin.listTopics().names().get();
        }
    }

    @Test
    void aTestThatKnowsTheAddressNeedsNoParameter() {
        assertThat(topics).containsExactly("orders");
    }
}
