package io.highwater.broker.interleaving.scenario;

import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.group.GroupRequestContext;
import io.highwater.coordination.group.ShareGroupServices;
import io.highwater.coordination.runtime.Coordinator;
import io.highwater.coordination.runtime.StateTopic;
import io.highwater.coordination.runtime.StateTopicSettings;
import io.highwater.coordination.share.ShareCoordination;
import io.highwater.coordination.share.SharePartitionId;
import io.highwater.coordination.share.ShareState;
import io.highwater.coordination.share.StateRequest;
import io.highwater.coordination.txn.TransactionCoordination;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** The real coordinators, each with a request that makes it write. */
enum CoordinatorKind {
    GROUP(Topic.GROUP_METADATA_TOPIC_NAME) {
        @Override
        Started start(StateTopic log) {
            var groups = new GroupCoordination(
                    SweptNode.ID, Map.of(), log, (member, described) -> true, ShareGroupServices.NONE);
            var caller = new GroupRequestContext(
                    ApiKeys.OFFSET_COMMIT,
                    (short) 9,
                    "client",
                    InetAddress.getLoopbackAddress(),
                    KafkaPrincipal.ANONYMOUS,
                    "PLAINTEXT",
                    SecurityProtocol.PLAINTEXT,
                    1);
            var offsets = List.of(new OffsetCommitRequestTopic()
                    .setName(topic)
                    .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(1))));
            return new Started(
                    groups,
                    id -> groups.commitOffsets(
                                    caller,
                                    new OffsetCommitRequestData().setGroupId(id).setTopics(offsets))
                            .thenApply(response ->
                                    response.topics().get(0).partitions().get(0).errorCode()));
        }
    },
    SHARE(Topic.SHARE_GROUP_STATE_TOPIC_NAME) {
        @Override
        Started start(StateTopic log) {
            var shares = new ShareCoordination(
                    SweptNode.ID, Map.of(), new StateTopicSettings(topic, 1, (short) 2, Map.of()), () -> 1 << 20, log);
            return new Started(
                    shares,
                    id -> shares.answer(StateRequest.INITIALIZE.encode(
                                    id, List.of(ShareState.of(new SharePartitionId(id, SweptNode.TOPIC_ID, 0), 0))))
                            .thenApply(response -> ((InitializeShareGroupStateResponseData) response)
                                    .results()
                                    .get(0)
                                    .partitions()
                                    .get(0)
                                    .errorCode()));
        }
    },
    TRANSACTION(Topic.TRANSACTION_STATE_TOPIC_NAME) {
        @Override
        Started start(StateTopic log) {
            var transactions = new TransactionCoordination(
                    Map.of(), log, marker -> new CompletableFuture<>(), new AtomicLong()::incrementAndGet, () ->
                            (short) 2);
            return new Started(
                    transactions,
                    id -> transactions
                            .initProducerId(
                                    new InitProducerIdRequestData()
                                            .setTransactionalId(id)
                                            .setTransactionTimeoutMs(60_000),
                                    (short) 5)
                            .thenApply(InitProducerIdResponseData::errorCode));
        }
    };

    /** @param write stores a record whose key has the given id, and gives the error code */
    record Started(Coordinator<?> coordinator, Function<String, CompletableFuture<Short>> write) {}

    final String topic;

    CoordinatorKind(String topic) {
        this.topic = topic;
    }

    abstract Started start(StateTopic log);
}
