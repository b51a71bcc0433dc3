package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.replication.FollowerView;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The texts are those that released nodes read and write: never change one to make a test pass. */
class LocalFormatTest {
    /** A leader, a follower, and a missing replica. */
    private static final String REPLICAS_V1 =
            "0 0 1 2 7 10 30 20 40 1 3 11 30 600 500 9 1 2 2 3 1 1 2 70 1 31 40 150 1 3 " + "1 0 0 3 4 5 8 6 9 -1 2 3 ";

    private static final InspectionRequest REQUEST = InspectionRequest.replicas(IntStream.range(0, 3)
            .mapToObj(index -> new PartitionName("orders", index))
            .toList());

    @Test
    void replicasOfVersion1AreReadAndWritten() {
        ReplicaState.LogSize size = new ReplicaState.LogSize(-1, 0, -1, -1);
        LeaderState leader = new LeaderState(
                9,
                List.of(2, 3),
                1,
                List.of(new FollowerView(3, 11, 30, 600, 500)),
                false,
                0,
                false,
                null,
                new LeaderState.PendingIsr(List.of(2), 70),
                List.of(new LeaderState.WaitingWrite(31, 40, 150, List.of(3))));
        List<ReplicaAnswer> replicas = List.of(
                new ReplicaAnswer(new ReplicaState("orders", 0, 2, 7, 10, 30, 20, 40, -1, size, leader), null),
                new ReplicaAnswer(new ReplicaState("orders", 1, 3, 4, 5, 8, 6, 9, -1, size, null), null),
                new ReplicaAnswer(null, "UNKNOWN_TOPIC_OR_PARTITION"));

        assertThat(LocalFormat.read(JsonObject.of("replicas", REPLICAS_V1), REQUEST)
                        .replicas())
                .isEqualTo(replicas);
        assertThat(ReplicaWriterV1.write(replicas)).isEqualTo(REPLICAS_V1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 0 1 2", "1 3 ", "0 3 1 3 2 3 3 3 ", "0 x ", "0 0 1 2 7 1 1 1 1 2000000000 "})
    void damagedReplicasAreRefused(String text) {
        assertThatThrownBy(() -> LocalFormat.read(JsonObject.of("replicas", text), REQUEST))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aRequestIsValidInBothVersions() {
        assertThat(Json.write(LocalFormat.request(REQUEST)))
                .contains("\"version\":2", "{\"topic\":\"orders\",\"partition\":1,\"partitions\":[1]}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        1 | {"replicas":[],"watermarks":[],"step":null}
        1 | {"replicas":[{"topic":"a","partitions":[0]}]}
        1 | {"version":1}
        2 | {}
        2 | {"replicas":[{"topic":"a","partition":0}],"transactions":false}
        2 | {"version":2,"step":{"verb":"release","follower":2}}
        2 | {"version":3}
        """)
    void aResponseHasTheNewestVersionThatBothNodesKnow(int version, String request) {
        assertThat(LocalFormat.versionOf(new JsonObject(request))).isEqualTo(version);
    }

    @Test
    void aWrongVersionIsNamed() {
        assertThatThrownBy(() -> LocalFormat.versionOf(JsonObject.of("version", "new")))
                .hasMessageContaining("not new");
    }
}
