package io.highwater.broker.api.cluster;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.inspection.journal.TopicChanges;
import io.highwater.broker.inspection.journal.TopicChanges.Kind;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.highwater.scheduling.Clock;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Notes who creates topics, adds partitions to them, and deletes them. Any thread. */
public record TopicChangeWatch(TopicChanges changes, Supplier<ClusterImage> image, LongWork longWork, Clock clock) {
    /** After {@link ChangeVisibility}, so that the metadata have a new topic when its response passes here. */
    public void addTo(RequestRouter.Builder router) {
        for (ApiKeys api : List.of(ApiKeys.CREATE_TOPICS, ApiKeys.CREATE_PARTITIONS, ApiKeys.DELETE_TOPICS)) {
            router.around(api, (request, handler) -> {
                ClusterImage before = image.get();
                return handler.get()
                        .compose(response -> longWork.<@Nullable ApiMessage>compute(request, () -> {
                            onResponse(request, response, before);
                            return response;
                        }));
            });
        }
    }

    private void onResponse(ApiRequest request, @Nullable ApiMessage response, ClusterImage before) {
        if (response instanceof CreateTopicsResponseData created
                && !((CreateTopicsRequestData) request.body()).validateOnly()) {
            created.topics()
                    .forEach(each -> add(Kind.CREATED, image.get().topic(each.name()), each.errorCode(), request));
        } else if (response instanceof CreatePartitionsResponseData grown
                && !((CreatePartitionsRequestData) request.body()).validateOnly()) {
            grown.results().forEach(each -> add(Kind.GROWN, before.topic(each.name()), each.errorCode(), request));
        } else if (response instanceof DeleteTopicsResponseData deleted) {
            deleted.responses()
                    .forEach(each ->
                            add(Kind.DELETED, before.topic(each.name(), each.topicId()), each.errorCode(), request));
        }
    }

    private void add(Kind kind, @Nullable TopicView topic, short errorCode, ApiRequest request) {
        if (topic != null && errorCode == 0) {
            changes.add(new TopicChanges.Change(
                    kind, topic.name(), topic.id(), topic.partitions().size(), request.act(clock.wallMs())));
        }
    }
}
