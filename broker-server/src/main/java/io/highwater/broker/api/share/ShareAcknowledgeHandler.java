package io.highwater.broker.api.share;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.share.ShareRequest.CurrentLeader;
import io.highwater.coordination.share.SharePartitionId;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Acknowledges records without fetching. Waits until the share coordinator has stored the acknowledgements. v2: renews
 * locks, and says how long they last.
 */
final class ShareAcknowledgeHandler implements ApiHandler<ShareAcknowledgeRequestData> {
    private final ShareFetchServices services;

    ShareAcknowledgeHandler(ShareFetchServices services) {
        this.services = services;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, ShareAcknowledgeRequestData body) {
        ShareRequest share;
        try {
            share = new ShareRequest(services, request, body.groupId(), body.memberId());
            if (body.shareSessionEpoch() == ShareSessions.OPENING_EPOCH) {
                throw Errors.INVALID_SHARE_SESSION_EPOCH.exception("Only ShareFetch opens a share session.");
            }
            var unused = services.sessions().of(share.member(), body.shareSessionEpoch(), request.client());
        } catch (ApiException refusal) {
            return Future.succeededFuture(new ShareAcknowledgeResponseData()
                    .setErrorCode(Errors.forException(refusal).code())
                    .setErrorMessage(refusal.getMessage()));
        }
        share.acknowledge(acknowledgements(share, body));
        if (body.shareSessionEpoch() == ShareSessions.CLOSING_EPOCH) {
            services.sessions().close(share.member());
        }
        return Future.fromCompletionStage(share.acknowledged()
                .thenApplyAsync(
                        results -> response(share, results), services.here().get()));
    }

    private static Map<SharePartitionId, AcknowledgementBatches> acknowledgements(
            ShareRequest share, ShareAcknowledgeRequestData body) {
        Map<SharePartitionId, AcknowledgementBatches> all = new LinkedHashMap<>();
        body.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    AcknowledgementBatches batches = all.computeIfAbsent(
                            share.id(topic.topicId(), partition.partitionIndex()),
                            id -> new AcknowledgementBatches(body.isRenewAck()));
                    partition
                            .acknowledgementBatches()
                            .forEach(batch ->
                                    batches.add(batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()));
                }));
        return all;
    }

    private static ApiMessage response(ShareRequest share, Map<SharePartitionId, ApiError> results) {
        ShareAcknowledgeResponseData response = new ShareAcknowledgeResponseData()
                .setAcquisitionLockTimeoutMs(share.settings().limits().lockMs());
        results.forEach((id, error) -> {
            ShareAcknowledgeTopicResponse topic = response.responses().find(id.topicId());
            if (topic == null) {
                topic = new ShareAcknowledgeTopicResponse().setTopicId(id.topicId());
                response.responses().add(topic);
            }
            PartitionData partition = new PartitionData()
                    .setPartitionIndex(id.partition())
                    .setErrorCode(error.error().code())
                    .setErrorMessage(error.message());
            if (error.is(Errors.NOT_LEADER_OR_FOLLOWER)) {
                addLeader(share.currentLeader(id), partition, response);
            }
            topic.partitions().add(partition);
        });
        return response;
    }

    private static void addLeader(
            @Nullable CurrentLeader leader, PartitionData partition, ShareAcknowledgeResponseData response) {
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
