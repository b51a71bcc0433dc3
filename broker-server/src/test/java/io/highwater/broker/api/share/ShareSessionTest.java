package io.highwater.broker.api.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.Client;
import io.highwater.broker.coordinator.share.SharePartitions;
import io.highwater.broker.coordinator.share.ShareServices;
import io.highwater.broker.coordinator.share.ShareSettings;
import io.highwater.broker.inspection.journal.OffsetAnswers;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionRoom;
import io.highwater.coordination.delivery.DeliveryLimits;
import io.highwater.coordination.share.SharePartitionId;
import io.highwater.coordination.share.ShareState;
import io.highwater.coordination.share.ShareStates;
import io.highwater.scheduling.Clock;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShareSessionTest {
    private static final String MEMBER = "member";
    private static final Client.Owner OWNER = new Client.Owner("user", InetAddress.getLoopbackAddress());
    private static final int MAX_LOADS = 100;

    /** The answers of a coordinator that hangs. */
    private final List<CompletableFuture<ShareState>> asked = new ArrayList<>();

    private final SharePartitions all = sharePartitions();

    @Test
    void loadsThatOutliveTheirSessionsHaveALimitAndLeaveOthersRoom(@TempDir Path directory) throws Exception {
        try (PartitionRoom room = new PartitionRoom(directory)) {
            Partition partition = room.alone();
            for (int group = 0; group < 10 * MAX_LOADS; group++) {
                all.join("group-" + group, partition, MEMBER, "greedy").leave(MEMBER);
            }

            assertThat(asked).hasSizeBetween(MAX_LOADS - 1, MAX_LOADS + MAX_LOADS / 32);
            assertThat(all.join("next", partition, MEMBER, "greedy").ended())
                    .asString()
                    .contains("OFFSET_NOT_AVAILABLE", "share_loads is full");
            assertThat(all.join("next", partition, MEMBER, "other").ended()).isNull();
            List.copyOf(asked).forEach(answer -> answer.completeExceptionally(new GroupIdNotFoundException("unknown")));
            assertThat(all.join("later", partition, MEMBER, "greedy").ended()).isNull();
        }
    }

    @Test
    void aLongGroupIdCountsAsSeveralLoads(@TempDir Path directory) throws Exception {
        try (PartitionRoom room = new PartitionRoom(directory)) {
            Partition partition = room.alone();
            for (int group = 0; group < MAX_LOADS; group++) {
                all.join("g".repeat(32_000) + group, partition, MEMBER, "greedy")
                        .leave(MEMBER);
            }

            assertThat(asked).hasSize(3);
        }
    }

    @Test
    void onlyOneFetchAtATimeWaitsForItsAcknowledgements() {
        ShareSession session = new ShareSession(new ShareMember("group", MEMBER), new SessionUse(null));
        CompletableFuture<Void> first = new CompletableFuture<>();

        assertThat(session.mayFetch(first)).isTrue();
        assertThat(session.mayFetch(new CompletableFuture<>())).isFalse();
        first.complete(null);
        assertThat(session.mayFetch(new CompletableFuture<>())).isTrue();
    }

    /** The two connections can be on different event loops. */
    @Test
    void aMemberStaysIfItsFormerSessionClosesAfterTheNextHasFetched(@TempDir Path directory) throws Exception {
        try (PartitionRoom room = new PartitionRoom(directory)) {
            Partition partition = room.alone();
            var id = new SharePartitionId("group", partition.topicId(), 0);
            ShareSession former = new ShareSession(new ShareMember("group", MEMBER), new SessionUse(null));
            ShareSession next = new ShareSession(new ShareMember("group", MEMBER), new SessionUse(null));
            for (ShareSession session : List.of(former, next)) {
                session.update(true, Map.of(id, true), List.of());
                session.joined(id, partition, all, OWNER);
            }

            former.close();

            assertThat(Objects.requireNonNull(next.joined(id, partition, all, OWNER))
                            .has(MEMBER))
                    .isTrue();
        }
    }

    @SuppressWarnings("NullAway") // while its state loads, a share partition uses nothing else
    private SharePartitions sharePartitions() {
        var settings = new ShareSettings(new DeliveryLimits(5, 100, 1000, true, false), null, "latest", "", false);
        ShareStates states = (request, state) -> {
            CompletableFuture<ShareState> answer = new CompletableFuture<>();
            asked.add(answer);
            return answer;
        };
        MemoryBudget memory = new MemoryBudget(MAX_LOADS * (32L << 10), Clock.SYSTEM, tick -> {});
        return new SharePartitions(new ShareServices(
                group -> settings,
                states,
                null,
                null,
                null,
                null,
                null,
                null,
                memory.pool(Pool.SHARE_DELIVERIES),
                memory.pool(Pool.SHARE_LOADS),
                new OffsetAnswers()));
    }
}
