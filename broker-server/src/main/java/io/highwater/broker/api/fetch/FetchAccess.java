package io.highwater.broker.api.fetch;

import io.highwater.broker.replicas.PartitionLookup;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.access.Rejection;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * The rights that a client needs to fetch: followers CLUSTER_ACTION, consumers READ on each topic. Consumers are
 * checked for each partition that a fetch reads, and not once for a session, because their rights can change.
 */
public final class FetchAccess implements AccessRule<FetchRequestData> {
    private static final int TOPIC_IDS_FROM = 13;
    private static final Access TO_FOLLOW = Access.toCluster(AclOperation.CLUSTER_ACTION);

    private static final PartitionLookup DENIED = new PartitionLookup(null, Errors.TOPIC_AUTHORIZATION_FAILED);
    private static final PartitionLookup UNKNOWN = new PartitionLookup(null, Errors.UNKNOWN_TOPIC_ID);

    /**
     * Checked before the handler, so that a consumer cannot act as a follower. As in Kafka, each partition gets the
     * error.
     */
    @Override
    public @Nullable Rejection check(ClientRequest request, FetchRequestData body) {
        if (!FetchRequest.isValidBrokerId(FetchRequest.replicaId(body)) || request.allows(TO_FOLLOW)) {
            return null;
        }
        FetchResponseData answer = new FetchResponseData();
        for (FetchRequestData.FetchTopic topic : body.topics()) {
            FetchableTopicResponse refused =
                    new FetchableTopicResponse().setTopic(topic.topic()).setTopicId(topic.topicId());
            topic.partitions()
                    .forEach(partition -> refused.partitions()
                            .add(FetchResponse.partitionResponse(
                                    partition.partition(), Errors.TOPIC_AUTHORIZATION_FAILED)));
            answer.responses().add(refused);
        }
        return new Rejection(Errors.TOPIC_AUTHORIZATION_FAILED, request.caller() + " lacks " + TO_FOLLOW, answer, null);
    }

    /** Whether a consumer may not read the topic of this partition. */
    static boolean isDenied(PartitionLookup visible) {
        return visible.equals(DENIED);
    }

    /**
     * The partition, or the error, that a consumer gets. Hot.
     *
     * @param found the partition, or why it is not here
     */
    static PartitionLookup visible(
            PartitionLookup found, RequestedPartition wanted, ClientRequest request, Supplier<ClusterImage> image) {
        PartitionLookup refusal = refusal(wanted, request, image);
        return refusal == null ? found : refusal;
    }

    /** The error that a consumer gets for all partitions of this topic; null if it may read it. Hot. */
    static @Nullable PartitionLookup refusal(
            RequestedPartition wanted, ClientRequest request, Supplier<ClusterImage> image) {
        if (request.version() >= TOPIC_IDS_FROM && ClusterImage.isByName(wanted.topicId())) {
            return UNKNOWN;
        }
        if (request.mayDoEverything()) {
            return null;
        }
        String topic = image.get().topicName(wanted.topic(), wanted.topicId());
        if (topic == null) {
            return UNKNOWN;
        }
        return request.allows(Access.toTopic(AclOperation.READ, topic)) ? null : DENIED;
    }
}
