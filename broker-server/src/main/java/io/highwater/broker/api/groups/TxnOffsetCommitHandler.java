package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.jspecify.annotations.Nullable;

/**
 * Commits offsets together with the records of a producer's transaction, of topics that exist and that the client may
 * read. v3 members and their generation; v5 adds the offsets to the transaction; from v6 topics go by id, before by
 * name.
 */
final class TxnOffsetCommitHandler implements ApiHandler<TxnOffsetCommitRequestData> {
    private final GroupCoordination groups;
    private final Supplier<ClusterImage> image;
    private final GroupAdmission admission;
    private final StopNotice notice;

    TxnOffsetCommitHandler(
            GroupCoordination groups, Supplier<ClusterImage> image, GroupAdmission admission, StopNotice notice) {
        this.groups = groups;
        this.image = image;
        this.admission = admission;
        this.notice = notice;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, TxnOffsetCommitRequestData body) {
        boolean byId = TxnOffsetCommitResponse.useTopicIds(request.version());
        TxnOffsetCommitResponse.Builder refusals = TxnOffsetCommitResponse.newBuilder(byId);
        ClusterImage now = image.get();
        List<TxnOffsetCommitRequestTopic> known = new ArrayList<>(body.topics().size());
        for (TxnOffsetCommitRequestTopic topic : body.topics()) {
            TopicView view = byId ? now.topic(topic.topicId()) : now.topic(topic.name());
            Errors error = OffsetCommitHandler.check(request, topic.name(), view, byId);
            List<TxnOffsetCommitRequestPartition> partitions = new ArrayList<>();
            for (TxnOffsetCommitRequestPartition partition : topic.partitions()) {
                if (view != null && error == Errors.NONE && view.partition(partition.partitionIndex()) != null) {
                    partitions.add(partition);
                } else {
                    refusals.addPartition(
                            topic.topicId(),
                            topic.name(),
                            partition.partitionIndex(),
                            error == Errors.NONE ? Errors.UNKNOWN_TOPIC_OR_PARTITION : error);
                }
            }
            if (view != null && !partitions.isEmpty()) {
                known.add(topic.setName(view.name()).setTopicId(view.id()).setPartitions(partitions));
            }
        }
        if (known.isEmpty()) {
            return GroupApi.answer(refusals.build().data());
        }
        body.setTopics(known);
        notice.onTxnOffsetCommit(request.version());
        return admission
                .admit(
                        request,
                        body,
                        () -> GroupApi.answer(groups.commitTransactionalOffsets(GroupApi.caller(request), body)))
                .map(answer -> refusals.merge((TxnOffsetCommitResponseData) answer)
                        .build()
                        .data());
    }
}
