package io.highwater.coordination.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.coordination.delivery.RecordState;
import io.highwater.coordination.delivery.StateBatch;
import io.highwater.coordination.delivery.StateUpdate;
import io.highwater.coordination.runtime.FixedTopics;
import io.highwater.coordination.runtime.MemoryStateTopic;
import io.highwater.coordination.runtime.StateTopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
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

    @Test
    void theStatesOfSingleRecordsCountAndOnlyTheirGrowthIsRefused() {
        FixedTopics.none().with(JOBS, "jobs", 2).publishTo(coordinator);
        logs.lead(0, 1);
        coordinator.onElections(Map.of(0, 1));
        await().until(() -> ask(StateRequest.INITIALIZE, 0) == Errors.NONE);
        long empty = coordinator.stateBytes();

        assertThat(write(0, 1_000)).isEqualTo(Errors.NONE);
        assertThat(coordinator.stateBytes()).isBetween(empty + 40_000, empty + 100_000);
        coordinator.limitBy((bytes, need) -> {
            throw new PolicyViolationException("full");
        });
        assertThat(write(0, 1_001)).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(write(2, 1_000)).isEqualTo(Errors.NONE);
        assertThat(write(2, 1_000, 0))
                .as("more batches among the oldest offsets")
                .isEqualTo(Errors.NONE);
        assertThat(write(5_000, 0)).isEqualTo(Errors.NONE);
        assertThat(coordinator.stateBytes()).isLessThan(empty + 100);
        assertThat(write(5_000, 16)).isEqualTo(Errors.NONE);
        assertThat(ask(StateRequest.DELETE, 0)).isEqualTo(Errors.NONE);
        assertThat(coordinator.stateBytes()).isZero();
    }

    private Errors write(long startOffset, int finished) {
        return write(startOffset, finished, -1);
    }

    /** Every second record is finished; {@code released} records after the start, one has come back. */
    private Errors write(long startOffset, int finished, int released) {
        List<StateBatch> batches = new ArrayList<>();
        if (released >= 0) {
            batches.add(new StateBatch(startOffset + released, startOffset + released, RecordState.AVAILABLE, 1));
        }
        LongStream.range(0, finished)
                .map(i -> startOffset + 1 + 2 * i)
                .forEach(offset -> batches.add(new StateBatch(offset, offset, RecordState.ACKNOWLEDGED, 1)));
        var update = new StateUpdate(1, startOffset, finished, batches);
        return ask(StateRequest.WRITE, ShareState.of(new SharePartitionId("workers", JOBS, 0), 0, 0, update));
    }

    private Errors ask(StateRequest request, int partition) {
        return ask(request, ShareState.of(new SharePartitionId("workers", JOBS, partition), 0));
    }

    private Errors ask(StateRequest request, ShareState state) {
        SharePartitionId id = state.id();
        ApiMessage response =
                coordinator.answer(request.encode(id.group(), List.of(state))).join();
        return new StateResponses(id.group(), response).of(id).error().error();
    }
}
