package io.highwater.wire.frame;

import java.util.Collection;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Adds to the cost of a request the work on the keyed collections of its response ({@link HashCrowding}), where the
 * request has their keys in plain arrays. For other APIs it does nothing.
 */
final class ResponseKeys {
    private final BoundedReadable cost;

    private ResponseKeys(BoundedReadable cost) {
        this.cost = cost;
    }

    /** @throws LimitException if the request is refused */
    static void check(ApiMessage body, BoundedReadable cost) {
        new ResponseKeys(cost).add(body);
    }

    private void add(ApiMessage body) {
        if (body instanceof MetadataRequestData metadata && metadata.topics() != null) {
            add(metadata.topics().stream().map(topic -> topic.name()).distinct());
        } else if (body instanceof DescribeTopicPartitionsRequestData describe) {
            add(describe.topics().stream().map(topic -> topic.name()));
        } else if (body instanceof DeleteTopicsRequestData delete) {
            add(Stream.concat(
                    delete.topicNames().stream(), delete.topics().stream().map(topic -> topic.name())));
        } else if (body instanceof DeleteGroupsRequestData delete) {
            add(delete.groupsNames().stream());
        } else if (body instanceof DeleteRecordsRequestData delete) {
            add(delete.topics().stream().map(topic -> topic.name()));
            delete.topics().forEach(topic -> add(topic.partitions().stream().map(each -> each.partitionIndex())));
        } else if (body instanceof OffsetDeleteRequestData delete) {
            delete.topics().forEach(topic -> add(topic.partitions().stream().map(each -> each.partitionIndex())));
        } else if (body instanceof AddPartitionsToTxnRequestData add) {
            Stream.concat(
                            Stream.of(add.v3AndBelowTopics()),
                            add.transactions().stream().map(each -> each.topics()))
                    .flatMap(Collection::stream)
                    .forEach(topic -> add(topic.partitions().stream()));
        }
    }

    /** A topic without a name is asked for by its id. Its handler limits those that have no name in the response. */
    private void add(Stream<?> keys) {
        HashCrowding.ofResponse(
                keys.filter(Objects::nonNull).mapToInt(Object::hashCode).toArray(), cost);
    }
}
