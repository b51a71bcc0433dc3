package io.highwater.coordination.share;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateResult;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateResult;
import org.apache.kafka.server.share.persister.PartitionErrorData;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PartitionIdData;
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
    private final ShareStates states;

    public StatePersister(ShareStates states) {
        this.states = states;
    }

    @Override
    public CompletableFuture<InitializeShareGroupStateResult> initializeState(
            InitializeShareGroupStateParameters request) {
        return askAll(
                        StateRequest.INITIALIZE,
                        request.groupTopicPartitionData(),
                        (id, one) ->
                                new ShareState(id, ApiError.NONE, one.stateEpoch(), 0, one.startOffset(), 0, List.of()))
                .thenApply(answers -> new InitializeShareGroupStateResult.Builder()
                        .setTopicsData(StateRequest.byTopic(answers, StatePersister::error, TopicData::new))
                        .build());
    }

    @Override
    public CompletableFuture<DeleteShareGroupStateResult> deleteState(DeleteShareGroupStateParameters request) {
        return askAll(StateRequest.DELETE, request.groupTopicPartitionData(), (id, one) -> ShareState.of(id, 0))
                .thenApply(answers -> new DeleteShareGroupStateResult.Builder()
                        .setTopicsData(StateRequest.byTopic(answers, StatePersister::error, TopicData::new))
                        .build());
    }

    @Override
    public CompletableFuture<ReadShareGroupStateSummaryResult> readSummary(
            ReadShareGroupStateSummaryParameters request) {
        return askAll(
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
