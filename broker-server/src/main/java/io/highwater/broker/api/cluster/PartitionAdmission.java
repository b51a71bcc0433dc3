package io.highwater.broker.api.cluster;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.limits.StateKind;
import io.highwater.broker.limits.StateLimit;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.Access;
import java.util.Collection;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Refuses requests for more partitions than the {@link StateLimit} has room for. The controller still validates them, so
 * that a client learns first that its topic exists, or that it has no right to create one. Only what the client may
 * create is reserved. The rest must fit too, because the controller has the last word on rights.
 */
public final class PartitionAdmission {
    private final StateLimit limit;
    private final Supplier<ClusterImage> image;
    private final LiveConfig config;

    public PartitionAdmission(StateLimit limit, Supplier<ClusterImage> image, LiveConfig config) {
        this.limit = limit;
        this.image = image;
        this.config = config;
    }

    ApiHandler<CreateTopicsRequestData> ofTopics(ApiHandler<CreateTopicsRequestData> handler) {
        return (request, body) -> {
            boolean mayCreateAny = request.wouldAllow(Access.toCluster(AclOperation.CREATE));
            long added = body.validateOnly()
                    ? 0
                    : added(body.topics().stream()
                            .filter(topic -> mayCreateAny
                                    || request.wouldAllow(Access.toTopic(AclOperation.CREATE, topic.name())))
                            .toList());
            if (fits(added(body.topics())) && reserve(added)) {
                return handler.handle(request, body).andThen(done -> release(added));
            }
            return handler.handle(request, body.setValidateOnly(true)).map(response -> {
                if (response instanceof CreateTopicsResponseData validated) {
                    validated.topics().stream()
                            .filter(topic -> topic.errorCode() == Errors.NONE.code())
                            .forEach(topic -> topic.setTopicId(Uuid.ZERO_UUID)
                                    .setErrorCode(StateLimit.ERROR.code())
                                    .setErrorMessage(refuse()));
                }
                return response;
            });
        };
    }

    ApiHandler<CreatePartitionsRequestData> ofPartitions(ApiHandler<CreatePartitionsRequestData> handler) {
        return (request, body) -> {
            long added = body.validateOnly()
                    ? 0
                    : body.topics().stream()
                            .filter(topic -> request.wouldAllow(Access.toTopic(AclOperation.ALTER, topic.name())))
                            .mapToLong(this::addedTo)
                            .sum();
            if (fits(body.topics().stream().mapToLong(this::addedTo).sum()) && reserve(added)) {
                return handler.handle(request, body).andThen(done -> release(added));
            }
            return handler.handle(request, body.setValidateOnly(true)).map(response -> {
                if (response instanceof CreatePartitionsResponseData validated) {
                    validated.results().stream()
                            .filter(topic -> topic.errorCode() == Errors.NONE.code())
                            .forEach(topic ->
                                    topic.setErrorCode(StateLimit.ERROR.code()).setErrorMessage(refuse()));
                }
                return response;
            });
        };
    }

    /** The partitions of those topics that do not exist yet. */
    long added(Collection<CreatableTopic> topics) {
        ClusterImage now = image.get();
        int byDefault = config.current().getInt("num.partitions");
        return topics.stream()
                .filter(topic -> now.topic(topic.name()) == null)
                .mapToLong(topic ->
                        Math.max(topic.numPartitions(), topic.assignments().size()))
                .map(named -> named > 0 ? named : byDefault)
                .sum();
    }

    boolean reserve(long added) {
        return limit.reservePartitions(added, image.get().partitionCount());
    }

    void release(long added) {
        limit.releasePartitions(added);
    }

    String refuse() {
        return limit.refuse(StateKind.PARTITIONS);
    }

    private boolean fits(long added) {
        return limit.hasRoomForPartitions(added, image.get().partitionCount());
    }

    private long addedTo(CreatePartitionsTopic wanted) {
        TopicView topic = image.get().topic(wanted.name());
        return topic == null
                ? 0
                : Math.max(0, (long) wanted.count() - topic.partitions().size());
    }
}
