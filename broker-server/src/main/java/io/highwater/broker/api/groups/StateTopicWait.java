package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.RetryWait;
import io.highwater.broker.api.cluster.ChangeVisibility;
import io.highwater.broker.api.cluster.ClusterServices;
import io.highwater.broker.api.cluster.LeaderWait;
import io.highwater.controlplane.ClusterImage;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * Handles a request again when the state topic exists that it has needed first, within the limits of {@link RetryWait}.
 * No request waits for a topic that the controller has refused. Any thread.
 */
public final class StateTopicWait {
    private final Supplier<ClusterImage> image;
    private final StateTopics topics;
    private final ChangeVisibility visibility;
    private final LeaderWait leaders;
    private final RetryWait forCreation;

    public StateTopicWait(ClusterServices services, StateTopics topics, ChangeVisibility visibility) {
        this.image = services.controlPlane()::image;
        this.topics = topics;
        this.visibility = visibility;
        this.leaders = new LeaderWait(services);
        this.forCreation = new RetryWait(services.clock());
    }

    /** Wraps the handlers that create state topics. */
    public void addTo(RequestRouter.Builder router) {
        router.around(ApiKeys.FIND_COORDINATOR, this::handle).around(ApiKeys.ADD_OFFSETS_TO_TXN, this::handle);
    }

    private Future<@Nullable ApiMessage> handle(ApiRequest request, Supplier<Future<@Nullable ApiMessage>> handler) {
        StateTopicCreation topic = topicOf(request.body());
        boolean existed = exists(topic);
        Future<@Nullable ApiMessage> first = handler.get();
        if (existed || !topic.isExpected()) {
            return first;
        }
        // A client that has given the request up may be in a later transaction by now.
        Supplier<Future<@Nullable ApiMessage>> again =
                () -> request.client().closed().isComplete() ? first : handler.get();
        return first.compose(refusal -> forCreation.untilTrue(request, () -> exists(topic) || !topic.isExpected()))
                .compose(ended -> exists(topic) ? RetryWait.then(whenServing(request, topic), request, again) : first);
    }

    private Future<?> whenServing(ApiRequest request, StateTopicCreation topic) {
        return Future.all(visibility.await(request), leaders.untilServing(request, List.of(topic.topic())));
    }

    private boolean exists(StateTopicCreation topic) {
        return image.get().topic(topic.topic()) != null;
    }

    private StateTopicCreation topicOf(ApiMessage body) {
        if (body instanceof FindCoordinatorRequestData find && find.keyType() != CoordinatorType.GROUP.id()) {
            return find.keyType() == CoordinatorType.TRANSACTION.id() ? topics.transactions() : topics.shares();
        }
        return topics.groups();
    }
}
