package io.highwater.coordination.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.coordination.runtime.FixedTopics;
import io.highwater.coordination.runtime.MemoryStateTopic;
import io.highwater.coordination.runtime.StateTopicSettings;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ShareCoordinationTest {
    private static final Uuid JOBS = Uuid.fromString("b8Oq4Fb5QDWJ2YkvZGwNTw");

    private final MemoryStateTopic logs = new MemoryStateTopic();
    private final ShareCoordination coordinator = new ShareCoordination(
            1, Map.of(), new StateTopicSettings("__share_group_state", 1, (short) 1, Map.of()), () -> 1 << 20, logs);

    @AfterEach
    void stop() {
        coordinator.close();
    }

    @Test
    void aFullBrokerRefusesOnlyNewPartitionsAndGetsRoomByDeletion() {
        FixedTopics.none().with(JOBS, "jobs", 2).publishTo(coordinator);
        logs.lead(0, 1);
        coordinator.onElections(Map.of(0, 1));
        await().until(() -> ask(StateRequest.INITIALIZE, 0) == Errors.NONE);
        assertThat(coordinator.stateBytes()).isPositive();

        coordinator.limitBy((bytes, need) -> {
            throw new PolicyViolationException("full");
        });

        assertThat(ask(StateRequest.INITIALIZE, 1)).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(ask(StateRequest.INITIALIZE, 0)).isEqualTo(Errors.NONE);
        assertThat(ask(StateRequest.DELETE, 0)).isEqualTo(Errors.NONE);
        assertThat(coordinator.stateBytes()).isZero();
    }

    private Errors ask(StateRequest request, int partition) {
        SharePartitionId id = new SharePartitionId("workers", JOBS, partition);
        ApiMessage response = coordinator
                .answer(request.encode(id.group(), List.of(ShareState.of(id, 0))))
                .join();
        return new StateResponses(id.group(), response).of(id).error().error();
    }
}
