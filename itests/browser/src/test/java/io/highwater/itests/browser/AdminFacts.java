package io.highwater.itests.browser;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * What Kafka's Admin client says about a cluster in which nobody writes or commits.
 *
 * @param ends the high watermarks
 * @param lags by group, in the partitions where it has committed
 * @param transactions the ids of the open ones, the oldest first
 */
record AdminFacts(Map<TopicPartition, Long> ends, Map<String, Long> lags, List<String> transactions) {
    static AdminFacts of(Admin admin) throws InterruptedException, ExecutionException {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        topics(admin)
                .forEach((name, topic) -> topic.partitions()
                        .forEach(each -> latest.put(new TopicPartition(name, each.partition()), OffsetSpec.latest())));
        Map<TopicPartition, Long> ends = new HashMap<>();
        admin.listOffsets(latest).all().get().forEach((partition, end) -> ends.put(partition, end.offset()));

        Map<String, Long> lags = new HashMap<>();
        admin.listConsumerGroupOffsets(admin.listGroups().all().get().stream()
                        .collect(Collectors.toMap(GroupListing::groupId, each -> new ListConsumerGroupOffsetsSpec())))
                .all()
                .get()
                .forEach((group, offsets) -> offsets.forEach((partition, committed) ->
                        lags.merge(group, ends.getOrDefault(partition, 0L) - committed.offset(), Long::sum)));

        List<String> open = admin.listTransactions().all().get().stream()
                .filter(each -> each.state() == TransactionState.ONGOING)
                .map(TransactionListing::transactionalId)
                .toList();
        return new AdminFacts(
                ends,
                lags,
                admin.describeTransactions(open).all().get().entrySet().stream()
                        .sorted(Comparator.comparingLong(
                                each -> each.getValue().transactionStartTimeMs().orElseThrow()))
                        .map(Map.Entry::getKey)
                        .toList());
    }

    /** Of all topics, as they are now. */
    static List<TopicPartitionInfo> partitions(Admin admin) throws InterruptedException, ExecutionException {
        return topics(admin).values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    private static Map<String, TopicDescription> topics(Admin admin) throws InterruptedException, ExecutionException {
        var names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        return admin.describeTopics(names).allTopicNames().get();
    }

    long records(String topic) {
        return ends.entrySet().stream()
                .filter(each -> each.getKey().topic().equals(topic))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }
}
