package io.highwater.broker.api.cluster;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AuthorizedOperations;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.jspecify.annotations.Nullable;

/**
 * Describes topics in pages, in the order of their names. A page has as many partitions as the client wants, but at
 * most {@code max.request.partition.size.limit}; the response says where the next page begins. Never waits.
 */
final class DescribeTopicPartitionsHandler implements ApiHandler<DescribeTopicPartitionsRequestData> {
    private final ClusterServices services;

    DescribeTopicPartitionsHandler(ClusterServices services) {
        this.services = services;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, DescribeTopicPartitionsRequestData body) {
        Optional<String> wrong = whatIsWrong(body);
        return Future.succeededFuture(
                wrong.isPresent()
                        ? new DescribeTopicPartitionsRequest(body, request.version())
                                .getErrorResponse(0, new InvalidRequestException(wrong.get()))
                                .data()
                        : answer(request, body));
    }

    private static Optional<String> whatIsWrong(DescribeTopicPartitionsRequestData body) {
        DescribeTopicPartitionsRequestData.Cursor cursor = body.cursor();
        if (cursor == null) {
            return Optional.empty();
        }
        if (!body.topics().isEmpty() && !names(body).contains(cursor.topicName())) {
            return Optional.of("the cursor's topic " + cursor.topicName() + " is not among those asked for");
        }
        return cursor.partitionIndex() < 0
                ? Optional.of("the cursor's partition " + cursor.partitionIndex() + " is negative")
                : Optional.empty();
    }

    private DescribeTopicPartitionsResponseData answer(ApiRequest request, DescribeTopicPartitionsRequestData body) {
        ClusterImage image = services.controlPlane().image();
        boolean all = body.topics().isEmpty();
        DescribeTopicPartitionsRequestData.Cursor cursor = body.cursor();
        TreeSet<String> wanted = new TreeSet<>(all ? image.topicNames() : names(body));
        Collection<String> names = cursor == null ? wanted : wanted.tailSet(cursor.topicName(), true);
        int limit = Math.min(
                services.config().current().getInt("max.request.partition.size.limit"), body.responsePartitionLimit());
        Page page =
                new Page(request, new ReachableReplicas(image, request.client().listener()), Math.max(limit, 1));
        for (String name : names) {
            Access describe = Access.toTopic(AclOperation.DESCRIBE, name);
            if (!(all ? request.wouldAllow(describe) : request.allows(describe))) {
                if (!all) {
                    page.answer.topics().add(refused(name));
                }
                continue;
            }
            int from = cursor != null && name.equals(cursor.topicName()) ? cursor.partitionIndex() : 0;
            if (!page.add(name, from, !all)) {
                break;
            }
        }
        return page.answer;
    }

    private static List<String> names(DescribeTopicPartitionsRequestData body) {
        return body.topics().stream().map(TopicRequest::name).toList();
    }

    /** The same error, whether the topic exists or not. */
    private static DescribeTopicPartitionsResponseTopic refused(String name) {
        return new DescribeTopicPartitionsResponseTopic()
                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                .setName(name);
    }

    /** One answer on its way. */
    private static final class Page {
        private final DescribeTopicPartitionsResponseData answer = new DescribeTopicPartitionsResponseData();
        private final ApiRequest request;
        private final ReachableReplicas reachable;

        /** The number of partitions that still fit. */
        private int room;

        private Page(ApiRequest request, ReachableReplicas reachable, int room) {
            this.request = request;
            this.reachable = reachable;
            this.room = room;
        }

        /** Adds the partitions that fit. Returns false if there are more. */
        private boolean add(String name, int from, boolean tellWhenMissing) {
            if (room == 0) {
                return endsAt(name, 0);
            }
            TopicView topic = reachable.image().topic(name);
            if (topic == null) {
                if (tellWhenMissing) {
                    answer.topics().add(missing(name));
                }
                return true;
            }
            int end = (int) Math.min(topic.partitions().size(), (long) from + room);
            List<DescribeTopicPartitionsResponsePartition> partitions = new ArrayList<>();
            for (int index = from; index < end; index++) {
                partitions.add(partition(topic.partitions().get(index)));
            }
            answer.topics()
                    .add(new DescribeTopicPartitionsResponseTopic()
                            .setName(name)
                            .setTopicId(topic.id())
                            .setIsInternal(Topic.isInternal(name))
                            .setTopicAuthorizedOperations(AuthorizedOperations.onTopic(request, name))
                            .setPartitions(partitions));
            room -= partitions.size();
            return end == topic.partitions().size() || endsAt(name, end);
        }

        private boolean endsAt(String name, int partition) {
            answer.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(partition));
            return false;
        }

        private DescribeTopicPartitionsResponseTopic missing(String name) {
            return new DescribeTopicPartitionsResponseTopic()
                    .setErrorCode((TopicAutoCreation.isValid(name)
                                    ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                                    : Errors.INVALID_TOPIC_EXCEPTION)
                            .code())
                    .setName(name)
                    .setIsInternal(Topic.isInternal(name))
                    .setTopicAuthorizedOperations(AuthorizedOperations.onTopic(request, name));
        }

        private DescribeTopicPartitionsResponsePartition partition(PartitionView partition) {
            return new DescribeTopicPartitionsResponsePartition()
                    .setPartitionIndex(partition.index())
                    .setLeaderId(reachable.leader(partition))
                    .setLeaderEpoch(partition.leaderEpoch())
                    .setReplicaNodes(partition.replicas())
                    .setIsrNodes(partition.inSyncReplicas())
                    .setOfflineReplicas(reachable.offline(partition))
                    .setEligibleLeaderReplicas(partition.eligibleLeaderReplicas())
                    .setLastKnownElr(partition.lastKnownElr());
        }
    }
}
