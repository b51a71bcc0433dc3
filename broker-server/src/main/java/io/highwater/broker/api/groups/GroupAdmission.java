package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.limits.StateLimit;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.ErrorAnswers;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.group.GroupDemand;
import io.highwater.coordination.runtime.StateRoom.Reservation;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Reserves room in the {@link StateLimit} for what a request adds to a group, until it is answered, or refuses it. It
 * must get only what the client has the right to do. Any thread.
 */
final class GroupAdmission {
    private final StateLimit limit;
    private final GroupCoordination groups;
    private final Supplier<ClusterImage> image;

    GroupAdmission(StateLimit limit, GroupCoordination groups, Supplier<ClusterImage> image) {
        this.limit = limit;
        this.groups = groups;
        this.image = image;
    }

    /** For a request whose rights the router has checked in full. */
    <Q extends ApiMessage> ApiHandler<Q> before(ApiHandler<Q> handler) {
        return (request, body) -> admit(request, body, () -> handler.handle(request, body));
    }

    /**
     * The response of the coordinator, or a refusal of the same type.
     *
     * @param allowed the request without the parts that the client has no right to
     */
    Future<@Nullable ApiMessage> admit(
            ApiRequest request, ApiMessage allowed, Supplier<Future<@Nullable ApiMessage>> coordinator) {
        GroupDemand demand = groups.demand(allowed, request.clientId(), partitions());
        if (demand.bytes() == 0) {
            return coordinator.get();
        }
        Reservation reservation;
        try {
            reservation = limit.reserveForGroup(demand.bytes(), demand.need(), demand.groupBytes());
        } catch (PolicyViolationException noRoom) {
            return GroupApi.answer(refusal(request, allowed, noRoom));
        }
        Future<@Nullable ApiMessage> response = Future.<Void>succeededFuture().compose(none -> coordinator.get());
        if (allowed instanceof JoinGroupRequestData) {
            reservation.release(); // it may wait for minutes, and is counted already
            return response;
        }
        return response.andThen(done -> reservation.release());
    }

    /** The number of partitions of each topic now; 0 for one that does not exist. */
    ToIntFunction<String> partitions() {
        ClusterImage now = image.get();
        return name -> {
            TopicView topic = now.topic(name);
            return topic == null ? 0 : topic.partitions().size();
        };
    }

    private static ApiMessage refusal(ApiRequest request, ApiMessage body, PolicyViolationException noRoom) {
        short code = StateLimit.ERROR.code();
        String cause = noRoom.getMessage();
        return switch (request.api()) {
            case CONSUMER_GROUP_HEARTBEAT ->
                new ConsumerGroupHeartbeatResponseData().setErrorCode(code).setErrorMessage(cause);
            case STREAMS_GROUP_HEARTBEAT ->
                new StreamsGroupHeartbeatResponseData().setErrorCode(code).setErrorMessage(cause);
            case SHARE_GROUP_HEARTBEAT ->
                new ShareGroupHeartbeatResponseData().setErrorCode(code).setErrorMessage(cause);
            case ALTER_SHARE_GROUP_OFFSETS ->
                new AlterShareGroupOffsetsResponseData().setErrorCode(code).setErrorMessage(cause);
            // The other responses have no field for the cause.
            default -> Objects.requireNonNull(ErrorAnswers.of(request.api(), request.version(), body, noRoom));
        };
    }
}
