package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.access.Access;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The start offsets of share groups. Waits for the share coordinators, and for the leaders of the partitions. Without
 * topics it answers for all that the client may describe. v1: the lag.
 */
final class DescribeShareGroupOffsetsHandler implements ApiHandler<DescribeShareGroupOffsetsRequestData> {
    private final GroupCoordination groups;
    private final PartitionsPerRequest limit;

    DescribeShareGroupOffsetsHandler(GroupCoordination groups, Supplier<ClusterImage> image) {
        this.groups = groups;
        this.limit = new PartitionsPerRequest(image);
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, DescribeShareGroupOffsetsRequestData body) {
        int named = body.groups().stream()
                .mapToInt(group ->
                        PartitionsPerRequest.count(group.topics(), DescribeShareGroupOffsetsRequestTopic::partitions))
                .sum();
        UnanswerableException tooMany = limit.refusal(named, body.groups().size());
        if (tooMany != null) {
            return Future.failedFuture(tooMany);
        }
        List<CompletableFuture<DescribeShareGroupOffsetsResponseGroup>> all =
                body.groups().stream().map(group -> describe(request, group)).toList();
        return GroupApi.answer(CompletableFuture.allOf(all.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> new DescribeShareGroupOffsetsResponseData()
                        .setGroups(all.stream().map(CompletableFuture::join).toList())));
    }

    private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describe(
            ApiRequest request, DescribeShareGroupOffsetsRequestGroup asked) {
        if (!request.allows(Access.toGroup(AclOperation.DESCRIBE, asked.groupId()))) {
            return CompletableFuture.completedFuture(refused(asked, Errors.GROUP_AUTHORIZATION_FAILED));
        }
        List<DescribeShareGroupOffsetsResponseTopic> denied = new ArrayList<>();
        if (asked.topics() != null) {
            asked.topics()
                    .removeIf(topic -> !request.allows(Access.toTopic(AclOperation.DESCRIBE, topic.topicName()))
                            && denied.add(denied(topic)));
        }
        return groups.describeShareGroupOffsets(GroupApi.caller(request), asked)
                .thenApplyAsync(
                        group -> {
                            List<DescribeShareGroupOffsetsResponseTopic> topics = new ArrayList<>(group.topics());
                            if (asked.topics() == null) {
                                topics.removeIf(topic ->
                                        !request.wouldAllow(Access.toTopic(AclOperation.DESCRIBE, topic.topicName())));
                            }
                            topics.addAll(denied);
                            return group.setGroupId(asked.groupId()).setTopics(topics);
                        },
                        request.authorizerThreads())
                .exceptionally(failure -> refused(asked, Errors.forException(failure)));
    }

    private static DescribeShareGroupOffsetsResponseGroup refused(
            DescribeShareGroupOffsetsRequestGroup asked, Errors error) {
        return new DescribeShareGroupOffsetsResponseGroup()
                .setGroupId(asked.groupId())
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }

    private static DescribeShareGroupOffsetsResponseTopic denied(DescribeShareGroupOffsetsRequestTopic topic) {
        return new DescribeShareGroupOffsetsResponseTopic()
                .setTopicName(topic.topicName())
                .setPartitions(topic.partitions().stream()
                        .map(index -> new DescribeShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(index)
                                .setStartOffset(-1)
                                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                                .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message()))
                        .toList());
    }
}
