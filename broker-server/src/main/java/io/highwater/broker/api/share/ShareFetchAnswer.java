package io.highwater.broker.api.share;

import io.highwater.broker.api.share.ShareRequest.CurrentLeader;
import io.highwater.broker.coordinator.share.ShareErrors;
import io.highwater.broker.metrics.TopicTraffic;
import io.highwater.coordination.share.SharePartitionId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Builds the response to ShareFetch. It names the partitions with records, errors or acknowledgements; the first response
 * of a session names all of its partitions.
 */
final class ShareFetchAnswer {
    private final ShareRequest share;
    private final ShareFetchResponseData response;
    private final Map<SharePartitionId, PartitionData> partitions = new HashMap<>();
    private final Map<SharePartitionId, ApiError> results = new HashMap<>();

    ShareFetchAnswer(ShareRequest share) {
        this.share = share;
        this.response = new ShareFetchResponseData()
                .setAcquisitionLockTimeoutMs(share.settings().limits().lockMs());
    }

    void addError(SharePartitionId id, ApiError error) {
        results.put(id, error);
        PartitionData partition = of(id).setErrorCode(error.error().code()).setErrorMessage(error.message());
        if (error.is(Errors.NOT_LEADER_OR_FOLLOWER)) {
            addLeader(share.currentLeader(id), partition);
        }
    }

    /** Names these partitions even if they have nothing to report. */
    void addAll(Collection<SharePartitionId> ids) {
        ids.forEach(this::of);
    }

    /** Whether the client should learn at once that it has to fetch elsewhere. */
    boolean namesOtherLeader() {
        return !response.nodeEndpoints().isEmpty();
    }

    /** The response, which takes over the records that were read. */
    ApiMessage with(List<SharePartitionRead> reads, Map<SharePartitionId, ApiError> acknowledged) {
        for (SharePartitionRead read : reads) {
            read.dropIfEnded();
            results.put(read.id(), ApiError.NONE);
            if (!read.acquired().isEmpty()) {
                of(read.id())
                        .setRecords(read.records())
                        .setAcquiredRecords(read.acquired().stream()
                                .map(range -> new AcquiredRecords()
                                        .setFirstOffset(range.firstOffset())
                                        .setLastOffset(range.lastOffset())
                                        .setDeliveryCount((short) range.deliveryCount()))
                                .toList());
            } else if (read.error().isFailure()) {
                addError(read.id(), ShareErrors.ofFetch(read.error()));
            }
        }
        share.count(results, TopicTraffic::shareFetched);
        acknowledged.forEach((id, error) ->
                of(id).setAcknowledgeErrorCode(error.error().code()).setAcknowledgeErrorMessage(error.message()));
        return response;
    }

    private PartitionData of(SharePartitionId id) {
        return partitions.computeIfAbsent(id, missing -> {
            ShareFetchableTopicResponse topic = response.responses().find(id.topicId());
            if (topic == null) {
                topic = new ShareFetchableTopicResponse().setTopicId(id.topicId());
                response.responses().add(topic);
            }
            PartitionData added =
                    new PartitionData().setPartitionIndex(id.partition()).setRecords(MemoryRecords.EMPTY);
            topic.partitions().add(added);
            return added;
        });
    }

    private void addLeader(@Nullable CurrentLeader leader, PartitionData partition) {
        if (leader == null) {
            partition.currentLeader().setLeaderId(-1).setLeaderEpoch(-1);
            return;
        }
        Node node = leader.node();
        partition.currentLeader().setLeaderId(node.id()).setLeaderEpoch(leader.epoch());
        if (response.nodeEndpoints().find(node.id()) == null) {
            response.nodeEndpoints()
                    .add(new NodeEndpoint()
                            .setNodeId(node.id())
                            .setHost(node.host())
                            .setPort(node.port())
                            .setRack(node.rack()));
        }
    }
}
