package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.CommitErrors;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.inspection.journal.ClientAct;
import io.highwater.broker.inspection.journal.RecentCommits;
import io.highwater.broker.inspection.journal.RecentCommits.Way;
import io.highwater.scheduling.Clock;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Notes the commits that were accepted in all their partitions. Any thread. */
public record CommitWatch(RecentCommits commits, Clock clock) {
    /** These APIs must have their handlers, which put both the name and the id of each topic into the request. */
    public void addTo(RequestRouter.Builder router) {
        for (ApiKeys api : List.of(ApiKeys.OFFSET_COMMIT, ApiKeys.TXN_OFFSET_COMMIT)) {
            router.watch(api, this::onResponse);
        }
    }

    private void onResponse(ApiRequest request, @Nullable ApiMessage response) {
        if (response instanceof OffsetCommitResponseData plain && !CommitErrors.isInAnyPartition(plain)) {
            onCommit((OffsetCommitRequestData) request.body(), request.act(clock.wallMs()));
        } else if (response instanceof TxnOffsetCommitResponseData pending
                && pending.topics().stream()
                        .allMatch(topic -> topic.partitions().stream().allMatch(each -> each.errorCode() == 0))) {
            onCommit((TxnOffsetCommitRequestData) request.body(), request.act(clock.wallMs()));
        }
    }

    private void onCommit(OffsetCommitRequestData body, ClientAct act) {
        Way way = body.generationIdOrMemberEpoch() < 0 ? Way.FROM_OUTSIDE : Way.AS_MEMBER;
        int room = RecentCommits.CAPACITY; // more would only push each other out
        for (var topic : body.topics()) {
            for (var each : topic.partitions()) {
                if (room-- == 0) {
                    return;
                }
                var partition = new TopicIdPartition(topic.topicId(), each.partitionIndex(), topic.name());
                commits.add(body.groupId(), partition, each.committedOffset(), way, act);
            }
        }
    }

    private void onCommit(TxnOffsetCommitRequestData body, ClientAct act) {
        for (var topic : body.topics()) {
            for (var each : topic.partitions()) {
                var partition = new TopicIdPartition(topic.topicId(), each.partitionIndex(), topic.name());
                commits.add(body.groupId(), partition, each.committedOffset(), Way.IN_TRANSACTION, act);
            }
        }
    }
}
