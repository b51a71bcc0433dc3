package io.highwater.coordination.share;

import io.highwater.coordination.runtime.StateRoom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateResult;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateResult;
import org.apache.kafka.server.share.persister.PartitionErrorData;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.PartitionStateData;
import org.apache.kafka.server.share.persister.PartitionStateSummaryData;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.ReadShareGroupStateParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateResult;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.share.persister.WriteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;

/** Lets Kafka's group coordinator create, describe and delete the state of share groups. Any thread. */
public final class StatePersister implements Persister {
    /** For each share partition that waits for the share coordinator. */
    static final int WAITING_BYTES = 2 << 10;

    private final ShareStates states;
    private final StateRoom room;
    private final long maxWaiting;
    private final AtomicLong waiting = new AtomicLong();

    /** @param room for new share partitions, which need it on this broker too until they are stored */
    public StatePersister(ShareStates states, StateRoom room, long maxWaitingBytes) {
        this.maxWaiting = maxWaitingBytes / WAITING_BYTES;
        this.room = room;
        this.states = states;
    }

    @Override
    public CompletableFuture<InitializeShareGroupStateResult> initializeState(
            InitializeShareGroupStateParameters request) {
        return initialize(request.groupTopicPartitionData())
                .thenApply(answers -> new InitializeShareGroupStateResult.Builder()
                        .setTopicsData(StateRequest.byTopic(answers, StatePersister::error, TopicData::new))
                        .build());
    }

    @Override
    public CompletableFuture<DeleteShareGroupStateResult> deleteState(DeleteShareGroupStateParameters request) {
        return askIfRoom(StateRequest.DELETE, request.groupTopicPartitionData(), (id, one) -> ShareState.of(id, 0))
                .thenApply(answers -> new DeleteShareGroupStateResult.Builder()
                        .setTopicsData(StateRequest.byTopic(answers, StatePersister::error, TopicData::new))
                        .build());
    }

    @Override
    public CompletableFuture<ReadShareGroupStateSummaryResult> readSummary(
            ReadShareGroupStateSummaryParameters request) {
        return askIfRoom(
                        StateRequest.SUMMARY,
                        request.groupTopicPartitionData(),
                        (id, one) -> ShareState.of(id, one.leaderEpoch()))
                .thenApply(answers -> new ReadShareGroupStateSummaryResult.Builder()
                        .setTopicsData(StateRequest.byTopic(answers, StatePersister::summary, TopicData::new))
                        .build());
    }

    @Override
    public CompletableFuture<ReadShareGroupStateResult> readState(ReadShareGroupStateParameters request) {
        throw new UnsupportedOperationException("only the leader of a partition reads its delivery state");
    }

    @Override
    public CompletableFuture<WriteShareGroupStateResult> writeState(WriteShareGroupStateParameters request) {
        throw new UnsupportedOperationException("only the leader of a partition writes its delivery state");
    }

    @Override
    public void stop() {}

    /** Partitions without a start offset are new. After a refusal, a later heartbeat asks for them again. */
    private CompletableFuture<List<ShareState>> initialize(GroupTopicPartitionData<PartitionStateData> asked) {
        long added = asked.topicsData().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.startOffset() < 0)
                .count();
        StateRoom.Reservation reservation;
        try {
            reservation = added == 0
                    ? () -> {}
                    : room.reserve(
                            added
                                    * ShareCoordination.newPartitionBytes(
                                            asked.groupId().length()),
                            StateRoom.Need.EXTENSION);
        } catch (PolicyViolationException noRoom) {
            return refuse(asked, new ApiError(Errors.POLICY_VIOLATION, noRoom.getMessage()));
        }
        return askAll(
                        StateRequest.INITIALIZE,
                        asked,
                        (id, one) ->
                                new ShareState(id, ApiError.NONE, one.stateEpoch(), 0, one.startOffset(), 0, List.of()))
                .whenComplete((answers, failure) -> reservation.release());
    }

    /** A small request can name all partitions of many groups, and they wait for seconds if their coordinator is away. */
    private <P extends PartitionIdData> CompletableFuture<List<ShareState>> askIfRoom(
            StateRequest request, GroupTopicPartitionData<P> asked, BiFunction<SharePartitionId, P, ShareState> state) {
        if (waiting.get() >= maxWaiting) {
            String why = "The broker waits for the state of " + maxWaiting
                    + " share partitions already; a larger heap has room for more.";
            return refuse(asked, new ApiError(Errors.COORDINATOR_NOT_AVAILABLE, why));
        }
        long count = asked.topicsData().stream()
                .mapToLong(topic -> topic.partitions().size())
                .sum();
        waiting.addAndGet(count);
        return askAll(request, asked, state).whenComplete((answers, failure) -> waiting.addAndGet(-count));
    }

    private static CompletableFuture<List<ShareState>> refuse(
            GroupTopicPartitionData<? extends PartitionIdData> asked, ApiError error) {
        return CompletableFuture.completedFuture(asked.topicsData().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(one -> new SharePartitionId(asked.groupId(), topic.topicId(), one.partition())))
                .map(id -> ShareState.of(id, error))
                .toList());
    }

    private <P extends PartitionIdData> CompletableFuture<List<ShareState>> askAll(
            StateRequest request, GroupTopicPartitionData<P> asked, BiFunction<SharePartitionId, P, ShareState> state) {
        List<CompletableFuture<ShareState>> answers = new ArrayList<>();
        for (TopicData<P> topic : asked.topicsData()) {
            for (P one : topic.partitions()) {
                SharePartitionId id = new SharePartitionId(asked.groupId(), topic.topicId(), one.partition());
                answers.add(states.ask(request, state.apply(id, one)));
            }
        }
        return CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
    }

    private static PartitionErrorData error(ShareState state) {
        return PartitionFactory.newPartitionErrorData(
                state.id().partition(),
                state.error().error().code(),
                state.error().messageWithFallback());
    }

    private static PartitionStateSummaryData summary(ShareState state) {
        return PartitionFactory.newPartitionStateSummaryData(
                state.id().partition(),
                state.stateEpoch(),
                state.startOffset(),
                state.finishedCount(),
                state.leaderEpoch(),
                state.error().error().code(),
                state.error().messageWithFallback());
    }
}
