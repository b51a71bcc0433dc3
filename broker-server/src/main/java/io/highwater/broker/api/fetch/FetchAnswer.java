package io.highwater.broker.api.fetch;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.SliceRecords;
import io.highwater.broker.inspection.RemovalMarkField;
import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.Partition;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.EpochEnd;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.LogSlice;
import io.highwater.wire.frame.DamageEndField;
import io.highwater.wire.frame.LeasedRecords;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Creates the response from what was read. It takes over the records of the partitions, one by one.
 * If an exception is thrown, those are released, and the others still belong to the caller.
 */
final class FetchAnswer {
    private static final int STORAGE_ERROR_FROM = 6;
    private static final int LEADER_FROM = 16;

    private final ApiRequest request;
    private final ClusterImage image;
    private final List<PartitionFetch> partitions;
    private final boolean plaintext;
    private final FetchResponseData response = new FetchResponseData();
    private @Nullable FetchableTopicResponse lastTopic;

    FetchAnswer(ApiRequest request, ClusterImage image, List<PartitionFetch> partitions) {
        this.request = request;
        this.image = image;
        this.partitions = partitions;
        SecurityProtocol protocol = request.caller().securityProtocol();
        this.plaintext = protocol == SecurityProtocol.PLAINTEXT || protocol == SecurityProtocol.SASL_PLAINTEXT;
    }

    /** The full response. A new session remembers it. */
    FetchResponseData all(@Nullable FetchSession session) {
        return build(session, true);
    }

    /** Only what has changed since the last response of the session. */
    FetchResponseData news(FetchSession session) {
        return build(session, false);
    }

    private FetchResponseData build(@Nullable FetchSession session, boolean all) {
        PartitionData taken = null;
        try {
            for (PartitionFetch one : partitions) {
                RequestedPartition of = one.wanted();
                taken = data(one);
                one.onTaken();
                boolean isNews = session == null || session.tell(of, taken);
                if (all || isNews) {
                    add(of, taken);
                } else {
                    release(taken);
                }
            }
            return session == null ? response : response.setSessionId(session.id());
        } catch (RuntimeException e) {
            release(taken);
            LeasedRecords.releaseAll(response);
            throw e;
        }
    }

    private static void release(@Nullable PartitionData taken) {
        if (taken != null && taken.records() instanceof LeasedRecords leased) {
            leased.release();
        }
    }

    private void add(RequestedPartition of, PartitionData data) {
        FetchableTopicResponse topic = lastTopic;
        if (topic == null
                || !topic.topicId().equals(of.topicId())
                || !topic.topic().equals(of.topic())) {
            topic = new FetchableTopicResponse().setTopic(of.topic()).setTopicId(of.topicId());
            response.responses().add(topic);
            lastTopic = topic;
        }
        topic.partitions().add(data);
    }

    private PartitionData data(PartitionFetch one) {
        RequestedPartition of = one.wanted();
        FetchOutcome outcome = one.outcome();
        PartitionData data = new PartitionData()
                .setPartitionIndex(of.index())
                .setErrorCode(wireError(outcome.error()).code())
                .setHighWatermark(outcome.highWatermark())
                .setLastStableOffset(outcome.lastStableOffset())
                .setLogStartOffset(outcome.logStartOffset())
                .setPreferredReadReplica(outcome.preferredReplica())
                .setAbortedTransactions(aborted(outcome.aborted()));
        EpochEnd diverging = outcome.diverging();
        if (diverging != null) {
            data.setDivergingEpoch(
                    new EpochEndOffset().setEpoch(diverging.epoch()).setEndOffset(diverging.offset()));
        }
        if (outcome.damageEndOffset() >= 0) {
            DamageEndField.tell(request.body(), data, outcome.damageEndOffset());
        }
        if (outcome.mark() != null && request.version() >= RemovalMarkField.FROM_VERSION) {
            data.unknownTaggedFields().add(RemovalMarkField.write(outcome.mark()));
        }
        if (request.version() >= LEADER_FROM) {
            addLeader(of, outcome.error(), data);
        }
        Partition partition = one.lookup().partition();
        LogSlice slice = outcome.slice();
        return data.setRecords(
                partition == null || slice.isEmpty()
                        ? MemoryRecords.EMPTY
                        : SliceRecords.of(slice, 0, slice.sizeBytes(), plaintext, partition::onReader));
    }

    private void addLeader(RequestedPartition of, Errors error, PartitionData data) {
        if (error != Errors.NOT_LEADER_OR_FOLLOWER && error != Errors.FENCED_LEADER_EPOCH) {
            return;
        }
        PartitionView view = image.partition(of.topic(), of.topicId(), of.index());
        if (view == null) {
            return;
        }
        data.setCurrentLeader(new LeaderIdAndEpoch().setLeaderId(view.leader()).setLeaderEpoch(view.leaderEpoch()));
        image.aliveNode(view.leader(), request.client().listener()).ifPresent(registered -> {
            Node node = request.client().advertised(registered, image);
            if (response.nodeEndpoints().find(node.id()) == null) {
                response.nodeEndpoints()
                        .add(new NodeEndpoint()
                                .setNodeId(node.id())
                                .setHost(node.host())
                                .setPort(node.port())
                                .setRack(node.rack()));
            }
        });
    }

    /** Old clients do not know the storage error. With this one, they look for the leader again. */
    private Errors wireError(Errors error) {
        return error == Errors.KAFKA_STORAGE_ERROR && request.version() < STORAGE_ERROR_FROM
                ? Errors.NOT_LEADER_OR_FOLLOWER
                : error;
    }

    private static @Nullable List<AbortedTransaction> aborted(@Nullable List<AbortedTxn> aborted) {
        return aborted == null
                ? null
                : aborted.stream()
                        .map(txn -> new AbortedTransaction()
                                .setProducerId(txn.producerId())
                                .setFirstOffset(txn.firstOffset()))
                        .toList();
    }
}
