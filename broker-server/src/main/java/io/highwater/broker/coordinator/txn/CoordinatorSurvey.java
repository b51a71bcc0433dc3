package io.highwater.broker.coordinator.txn;

import io.highwater.broker.peer.PeerRequest;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.coordination.txn.Orphan;
import io.highwater.coordination.txn.TransactionCoordination;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.requests.TransactionResult;

/**
 * Asks all transaction coordinators, since a log does not tell the transactional id of a producer. Any thread.
 *
 * @param here the coordinator on this broker, which is created later
 */
public record CoordinatorSurvey(
        int nodeId, Supplier<ClusterImage> image, Supplier<TransactionCoordination> here, PeerRequests brokers)
        implements OrphanSweeper.Survey {
    @Override
    public Future<List<TransactionState>> openOf(Set<Long> producerIds, boolean confirms) {
        return askAll((leader, led) -> ask(leader, new OpenTransactionsQuery(led, producerIds, confirms)))
                .map(answers -> answers.stream().flatMap(List::stream).toList());
    }

    /** The outcomes that the coordinators have recorded. Fails unless all of them answer. */
    public Future<Map<Orphan, TransactionResult>> outcomesOf(List<Orphan> orphans) {
        if (image.get().topic(Topic.TRANSACTION_STATE_TOPIC_NAME) == null) {
            return Future.succeededFuture(Map.of());
        }
        return askAll((leader, led) -> ask(leader, new OutcomeQuery(led, orphans)))
                .map(answers -> {
                    Map<Orphan, TransactionResult> all = new HashMap<>();
                    answers.forEach(all::putAll);
                    return all;
                });
    }

    /** @param question gets a broker, and the partitions of the state topic that it leads */
    private <T> Future<List<T>> askAll(BiFunction<Integer, Set<Integer>, Future<T>> question) {
        TopicView topic = image.get().topic(Topic.TRANSACTION_STATE_TOPIC_NAME);
        if (topic == null) {
            return Future.failedFuture("there is no " + Topic.TRANSACTION_STATE_TOPIC_NAME);
        }
        Map<Integer, Set<Integer>> byLeader = new HashMap<>();
        for (PartitionView view : topic.partitions()) {
            if (view.leader() == PartitionView.NO_LEADER) {
                return Future.failedFuture(view.topicPartition() + " has no leader");
            }
            byLeader.computeIfAbsent(view.leader(), first -> new HashSet<>())
                    .add(view.topicPartition().partition());
        }
        List<Future<T>> answers = new ArrayList<>();
        byLeader.forEach((leader, led) -> answers.add(question.apply(leader, led)));
        return Future.all(answers)
                .map(all -> answers.stream().map(Future::result).toList());
    }

    private Future<Map<Orphan, TransactionResult>> ask(int broker, OutcomeQuery query) {
        Future<DescribeTransactionsResponseData> response = broker == nodeId
                ? Future.fromCompletionStage(query.answerBy(here.get()))
                : brokers.send(broker, PeerRequest.of(query.toRequest(), DescribeTransactionsResponseData.class));
        return response.compose(query::outcomesIn);
    }

    private Future<List<TransactionState>> ask(int broker, OpenTransactionsQuery query) {
        Future<DescribeTransactionsResponseData> response = broker == nodeId
                ? Future.fromCompletionStage(query.answerBy(here.get()))
                : brokers.send(broker, PeerRequest.of(query.toRequest(), DescribeTransactionsResponseData.class));
        return response.compose(received -> OpenTransactionsQuery.isComplete(received)
                ? Future.succeededFuture(received.transactionStates())
                : Future.failedFuture("broker " + broker + " cannot tell which transactions it coordinates"));
    }
}
