package io.highwater.broker.interleaving.scenario;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.share.ShareFetchServices;
import io.highwater.broker.api.share.ShareHandlers;
import io.highwater.broker.api.share.ShareSessions;
import io.highwater.broker.coordinator.share.RefusedStates;
import io.highwater.broker.coordinator.share.ShareMetrics;
import io.highwater.broker.coordinator.share.SharePartitions;
import io.highwater.broker.coordinator.share.ShareServices;
import io.highwater.broker.coordinator.share.ShareSettings;
import io.highwater.broker.inspection.journal.OffsetAnswers;
import io.highwater.broker.interleaving.judge.Faults;
import io.highwater.broker.interleaving.judge.Fetched;
import io.highwater.broker.interleaving.judge.SeenRecord;
import io.highwater.broker.interleaving.judge.Truth;
import io.highwater.broker.interleaving.schedule.Tasks;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.partition.Isolation;
import io.highwater.coordination.delivery.DeliveryLimits;
import io.highwater.coordination.delivery.StateUpdate;
import io.highwater.coordination.share.SharePartitionId;
import io.highwater.coordination.share.ShareState;
import io.highwater.coordination.share.StateRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/** A {@code read_committed} share group at the real handler. Its stored state starts in the second segment. */
final class ShareGroup {
    private static final ShareSettings SETTINGS = new ShareSettings(
            new DeliveryLimits(5, 1_000, 30_000, true, false), Isolation.LAST_STABLE_OFFSET, "earliest", "", false);
    private static final SharePartitionId ID = new SharePartitionId("group", SweptNode.TOPIC_ID, 0);
    private static final byte ACCEPT = 1;

    private final Truth truth;
    private final ApiHandler<ShareFetchRequestData> handler;
    private final Tasks.Lane coordinator = new Tasks.Lane(true);
    private final List<Member> members = new ArrayList<>();
    private final List<SeenRecord> delivered = new ArrayList<>();
    private final Set<Long> accepted = new HashSet<>();
    private ShareState stored = ShareState.of(ID, 0, 0, new StateUpdate(0, SweptLog.SECOND_SEGMENT, 0, List.of()));

    ShareGroup(SweptLog log) {
        truth = log.truth;
        SweptNode node = log.node;
        MemoryBudget memory = log.readers.memory;
        var services = new ShareServices(
                group -> SETTINGS,
                this::ask,
                null,
                node.disk,
                node.clock,
                node.clock,
                new ShareMetrics(),
                new RefusedStates(),
                memory.pool(Pool.SHARE_DELIVERIES),
                memory.pool(Pool.SHARE_LOADS),
                new OffsetAnswers());
        SharePartitions shared = new SharePartitions(services);
        node.listeners.add(shared);
        handler = ShareHandlers.fetch(new ShareFetchServices(
                node.partitions,
                shared,
                new ShareSessions(10, memory.pool(Pool.SHARE_SESSIONS)),
                services,
                log.readers.searches,
                node::image,
                () -> 1 << 20,
                EventLoop::current));
    }

    Member join() {
        Member member = new Member(new Uuid(3, members.size()).toString());
        members.add(member);
        return member;
    }

    Member firstMember() {
        return members.get(0);
    }

    /** A new member takes all that is left. That must be nothing while another waits. */
    void judge() {
        if (!truth.isDeposed) {
            boolean isAwaited = members.stream().anyMatch(member -> member.isWaiting);
            int before = delivered.size();
            join().fetchAll();
            Faults.check(!isAwaited || delivered.size() == before, "a share fetch sleeps although there are records");
            truth.checkComplete("a share group", delivered, SweptLog.SECOND_SEGMENT, Long.MAX_VALUE);
        }
        accepted.forEach(offset -> Faults.check(
                isFinished(offset), "the acknowledgement of offset " + offset + " is confirmed, but not stored"));
    }

    private boolean isFinished(long offset) {
        return offset < stored.startOffset()
                || stored.batches().stream()
                        .anyMatch(batch -> batch.firstOffset() <= offset
                                && offset <= batch.lastOffset()
                                && batch.state().isFinished());
    }

    private CompletableFuture<ShareState> ask(StateRequest request, ShareState state) {
        return CompletableFuture.supplyAsync(
                () -> {
                    stored = request == StateRequest.WRITE ? state : stored;
                    return stored;
                },
                task -> Tasks.add(coordinator, task, false));
    }

    /** Accepts with each fetch what the last one has acquired. */
    final class Member {
        private final String id;
        private List<AcquiredRecords> acquired = List.of();
        private List<SeenRecord> held = List.of();
        private int epoch;
        private boolean isWaiting;

        private Member(String id) {
            this.id = id;
        }

        void fetch() {
            FetchPartition partition = new FetchPartition();
            acquired.forEach(range -> partition
                    .acknowledgementBatches()
                    .add(new AcknowledgementBatch()
                            .setFirstOffset(range.firstOffset())
                            .setLastOffset(range.lastOffset())
                            .setAcknowledgeTypes(List.of(ACCEPT))));
            FetchTopic topic = new FetchTopic().setTopicId(SweptNode.TOPIC_ID);
            topic.partitions().add(partition);
            ShareFetchRequestData request = request(epoch++)
                    .setMaxWaitMs(500)
                    .setMinBytes(1)
                    .setMaxRecords(100)
                    .setBatchSize(100);
            request.topics().add(topic);
            send(request);
        }

        /** Until a fetch waits. */
        void fetchAll() {
            for (int i = 0; i < SweptLog.COMMITTED_END && !isWaiting; i++) {
                fetch();
            }
        }

        /** What it holds must go to another member. */
        void leave() {
            delivered.removeAll(held);
            held = List.of();
            send(request(-1));
        }

        private ShareFetchRequestData request(int sessionEpoch) {
            return new ShareFetchRequestData()
                    .setGroupId(ID.group())
                    .setMemberId(id)
                    .setShareSessionEpoch(sessionEpoch);
        }

        private void send(ShareFetchRequestData request) {
            isWaiting = true;
            acquired = List.of();
            EventLoop.handle(ShareFetchResponseData.class, () -> handler.handle(Readers.request(request), request))
                    .onFailure(Faults::add)
                    .onSuccess(response -> Faults.guard(() -> {
                        isWaiting = false;
                        Faults.check(
                                response.errorCode() == 0,
                                "a share fetch gets " + Errors.forCode(response.errorCode()));
                        response.responses().forEach(topic -> topic.partitions().forEach(this::take));
                    }));
        }

        private void take(PartitionData data) {
            truth.checkError("a share fetch", Errors.forCode(data.errorCode()), -1);
            if (data.acknowledgeErrorCode() == 0) {
                held.forEach(record -> accepted.add(record.offset()));
            }
            acquired = data.acquiredRecords();
            Fetched fetched = Fetched.receive(-1, new FetchResponseData.PartitionData().setRecords(data.records()));
            held = SeenRecord.of(fetched.batches()).stream()
                    .filter(record -> acquired.stream()
                            .anyMatch(range ->
                                    range.firstOffset() <= record.offset() && record.offset() <= range.lastOffset()))
                    .toList();
            Truth.checkNotAborted("a share consumer", held);
            truth.checkCommitted("a share consumer", held);
            Faults.check(
                    Collections.disjoint(delivered, held),
                    "a record is delivered twice, although nobody has released it");
            delivered.addAll(held);
        }
    }
}
