package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests as they were written for release 151b9bd. */
@HighwaterCluster(config = "highwater.http.port=0")
@SuppressWarnings("deprecation")
class DeprecatedApiTest {
    @Test
    void aSelectedRequestFailsWithKafkasError(HighwaterTestCluster cluster) throws Exception {
        Admin admin = cluster.admin();
        Requests second =
                cluster.broker(1).requests(ApiKeys.CREATE_TOPICS).fromClients().nth(2);

        try (Fault fault = second.fail(Errors.POLICY_VIOLATION)) {
            create(admin, "first").get();

            assertThatThrownBy(create(admin, "second")::get).hasCauseInstanceOf(PolicyViolationException.class);
            assertThat(fault.hits()).isOne();
        }
        assertThat(cluster.admin()).isSameAs(admin);
    }

    @Test
    void heldRequestsShowTheirBodies(HighwaterTestCluster cluster) throws Exception {
        try (HeldRequests held =
                cluster.broker(1).requests(ApiKeys.CREATE_TOPICS).first(1).hold()) {
            Future<Void> created = create(cluster.admin(), "held");
            held.await(1);

            assertThat(held.bodies()).singleElement().asString().contains("name='held'");
            held.release();
            created.get();
        }
    }

    @Test
    void aReplicaHasItsOffsets(HighwaterTestCluster cluster) {
        cluster.createTopic("orders", 1);
        TestClients.write(cluster, "orders", "a", "b");

        PartitionState state =
                cluster.await("orders", 0, PartitionCondition.led().and(PartitionCondition.whole()));

        assertThat(Objects.requireNonNull(state.replica(1)).leading()).isTrue();
        assertThat(ReplicaState.of(state, 1)).isEqualTo(new ReplicaState(1, true, 0, 0, 2, 2, List.of(1)));
        assertThat(ReplicaState.of(state, 2)).isNull();
    }

    @Test
    void theHttpApiNeedsNoOtherDependency(HighwaterTestCluster cluster) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + cluster.broker(1).httpPort() + "/api/cluster");

        try (InputStream response = uri.toURL().openStream()) {
            assertThat(response).asString(StandardCharsets.UTF_8).contains("\"brokers\"");
        }
    }

    private static Future<Void> create(Admin admin, String topic) {
        return admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all();
    }
}
