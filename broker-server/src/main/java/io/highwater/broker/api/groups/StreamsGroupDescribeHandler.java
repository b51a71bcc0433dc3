package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AuthorizedOperations;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Describes streams groups. Does not wait. If the client may not describe all topics of a group, it gets an error for it.
 * v1: the description of the topology, if a plugin stores it.
 */
final class StreamsGroupDescribeHandler implements ApiHandler<StreamsGroupDescribeRequestData> {
    private final GroupCoordination groups;

    StreamsGroupDescribeHandler(GroupCoordination groups) {
        this.groups = groups;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, StreamsGroupDescribeRequestData body) {
        return GroupApi.answer(groups.streamsGroupDescribe(
                        GroupApi.caller(request), body.groupIds(), body.includeTopologyDescription())
                .thenApplyAsync(
                        described -> {
                            var response = new StreamsGroupDescribeResponseData();
                            described.forEach(group ->
                                    response.groups().add(visible(request, group, body.includeAuthorizedOperations())));
                            return response;
                        },
                        request.authorizerThreads()));
    }

    private static DescribedGroup visible(ApiRequest request, DescribedGroup group, boolean withOperations) {
        if (!topicsOf(group).allMatch(name -> request.allows(Access.toTopic(AclOperation.DESCRIBE, name)))) {
            return new DescribedGroup()
                    .setGroupId(group.groupId())
                    .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                    .setErrorMessage("The group uses topics that the client may not describe.");
        }
        return withOperations && group.errorCode() == Errors.NONE.code()
                ? group.setAuthorizedOperations(AuthorizedOperations.onGroup(request, group.groupId()))
                : group;
    }

    private static Stream<String> topicsOf(DescribedGroup group) {
        if (group.topology() == null || group.topology().subtopologies() == null) {
            return Stream.empty();
        }
        return group.topology().subtopologies().stream()
                .flatMap(part -> Stream.concat(
                        Stream.of(part.sourceTopics(), part.repartitionSinkTopics())
                                .flatMap(List::stream),
                        Stream.of(part.repartitionSourceTopics(), part.stateChangelogTopics())
                                .flatMap(List::stream)
                                .map(StreamsGroupDescribeResponseData.TopicInfo::name)))
                .distinct();
    }
}
