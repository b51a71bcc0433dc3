package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.CoordinatedTransaction;
import io.highwater.broker.inspection.EventFilter;
import io.highwater.broker.inspection.EventPage;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.TopicAcks;
import io.highwater.broker.inspection.journal.IsrChange;
import io.highwater.replication.FollowerView;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonTest {
    @Test
    void factsAreReadWithAMemberThatOnlyTheLastReleaseWrites() {
        var health = new NodeHealth("WELL", false, true, List.of(), List.of(), List.of());
        var facts = new NodeFacts(List.of(), 0, List.of(), List.of(), false, List.of(), health, null, List.of());

        String text = Json.write(facts).replaceFirst("\\{", "{\"refusals\":{\"stateTopics\":[],\"connections\":[]},");

        assertThat(Json.read(text, NodeFacts.class)).isEqualTo(facts);
    }

    @Test
    void whatBrokersTellEachOtherComesBackAsItWas() {
        LeaderState leader = new LeaderState(
                2,
                List.of(1, 2),
                2,
                List.of(new FollowerView(2, 0, 7, 0, 5)),
                true,
                0,
                false,
                new LeaderState.BlockingTransaction(7, 3, 5, 1_200_000),
                new LeaderState.PendingIsr(List.of(1), 40),
                List.of(new LeaderState.WaitingWrite(5, 6, 130, List.of(2))));
        ReplicaState replica = new ReplicaState(
                "t", 0, 1, 5, 0, 6, 6, 9_007_199_254_740_993L, -1, new ReplicaState.LogSize(100, 0, 1, 0), leader);
        InspectionResponse answer = new InspectionResponse(
                List.of(new ReplicaAnswer(replica, null), new ReplicaAnswer(null, "KAFKA_STORAGE_ERROR")),
                List.of(new InspectionResponse.Unread("t", 0, 3, 4, 5, 1_796_009_517_150L)),
                new EventPage(8, List.of()),
                List.of(new IsrChange("t", 0, 2, 1, 5, null, "why \"quoted\"\n\u0001", true)),
                List.of(new CoordinatedGroup(
                        "g", "classic", "Empty", 0, List.of(new CoordinatedGroup.Committed("t", 0, 3)), List.of())),
                List.of(new CoordinatedTransaction(
                        "x", 7, 3, "Ongoing", 60_000, 130, List.of(new PartitionName("t", 0)))),
                List.of(new TopicAcks("t", 0, 77, 5)),
                null,
                List.of(),
                List.of(),
                null);
        InspectionRequest question = new InspectionRequest(
                List.of(new PartitionName("t", 0), new PartitionName("t", 7)),
                List.of(new InspectionRequest.Position("t", 0, 3)),
                new EventFilter(new PartitionName("t", 0), "LEADING", -1, 0, 9),
                null,
                true,
                true,
                false);

        assertThat(Json.read(Json.write(answer), InspectionResponse.class)).isEqualTo(answer);
        assertThat(Json.read(Json.write(question), InspectionRequest.class)).isEqualTo(question);
    }

    @Test
    void anOlderBrokersQuestionLacksWhatItDoesNotKnow() {
        assertThat(Json.read("{\"groups\":true,\"later\":[1]}", InspectionRequest.class))
                .isEqualTo(InspectionRequest.coordinatedGroups(null, null));
    }

    @Test
    void whatIsNoQuestionIsRefused() {
        for (String text : List.of("", "[]", "{\"groups\":3}", "{\"replicas\":[7]}", "{\"replicas\":{}}")) {
            assertThatThrownBy(() -> Json.read(text, InspectionRequest.class))
                    .as(text)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void textIsEscaped() {
        assertThat(Json.write(Map.of("error", "a \"b\" \\ c\n\t\u0002")))
                .isEqualTo("{\"error\":\"a \\\"b\\\" \\\\ c\\n\\t\\u0002\"}");
    }

    record Sample(boolean isLeader, long aCount, @Nullable String note) {
        public boolean isEmpty() {
            return aCount == 0;
        }
    }

    @Test
    void aRecordIsItsComponentsInTheirOrder() {
        assertThat(Json.write(new Sample(true, 7, null))).isEqualTo("{\"isLeader\":true,\"aCount\":7,\"note\":null}");
    }
}
