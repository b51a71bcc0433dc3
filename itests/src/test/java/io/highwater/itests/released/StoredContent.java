package io.highwater.itests.released;

import io.highwater.itests.rig.Clients;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/** Lists what clients read of a {@link Workload}, without what time alone changes. */
final class StoredContent {
    private final String address;
    private final Admin admin;
    private final Set<String> lines = new TreeSet<>();

    private StoredContent(String address, Admin admin) {
        this.address = address;
        this.admin = admin;
    }

    static Set<String> of(String address) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            StoredContent content = new StoredContent(address, admin);
            content.addTopics();
            content.addSettings(new ConfigResource(ConfigResource.Type.BROKER, "1"));
            content.addGroups();
            content.addTransactionsAndQuotas();
            content.addReassignments();
            return content.lines;
        }
    }

    private void addTopics() throws Exception {
        for (TopicDescription topic : admin.describeTopics(
                        admin.listTopics().names().get())
                .allTopicNames()
                .get()
                .values()) {
            if (topic.name().equals("__remote_log_metadata")) {
                continue; // the brokers own its settings
            }
            if (topic.name().equals(QueueAndTier.QUEUE) || topic.name().equals(QueueAndTier.TIERED)) {
                read(topic.name(), "read_committed").forEach(record -> addRecord("record", record));
            }
            add("topic", topic.name(), topic.topicId(), topic.partitions().size());
            addSettings(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
        }
        read("orders", "read_uncommitted").forEach(record -> addRecord("record", record));
        read("transfers", "read_uncommitted").forEach(record -> addRecord("record", record));
        read("transfers", "read_committed").forEach(record -> addRecord("committed", record));
        // Compaction may remove the other records at any time.
        Map<String, ConsumerRecord<String, String>> newest = new HashMap<>();
        read("prices", "read_uncommitted").forEach(record -> newest.put(record.key(), record));
        newest.values().stream()
                .filter(record -> record.value() != null)
                .forEach(record -> addRecord("newest", record));
    }

    private List<ConsumerRecord<String, String>> read(String topic, String isolation) {
        return Clients.readAll(address, topic, Map.of("isolation.level", isolation, "fetch.max.wait.ms", "10"));
    }

    private void addRecord(String kind, ConsumerRecord<String, String> record) {
        List<String> headers = Stream.of(record.headers().toArray())
                .map(header -> header.key() + Arrays.toString(header.value()))
                .toList();
        add(
                kind,
                record.topic(),
                record.partition(),
                record.offset(),
                record.leaderEpoch().orElse(-1),
                record.timestamp(),
                record.key(),
                record.value(),
                headers);
    }

    private void addSettings(ConfigResource resource) throws Exception {
        for (var config : admin.describeConfigs(List.of(resource)).all().get().values()) {
            config.entries().stream()
                    .filter(entry -> entry.source().name().startsWith("DYNAMIC"))
                    .forEach(entry -> add("setting", resource.name(), entry.name(), entry.value(), entry.source()));
        }
    }

    private void addGroups() throws Exception {
        // This request waits until the coordinator has loaded its groups.
        admin.listConsumerGroupOffsets("classic-readers").all().get();
        for (GroupListing group : admin.listGroups().all().get()) {
            add("group", group.groupId(), group.type().orElseThrow());
            if (group.type().orElseThrow() == GroupType.SHARE) {
                addShareOffsets(group.groupId());
                continue;
            }
            admin.listConsumerGroupOffsets(group.groupId())
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .forEach((partition, offset) ->
                            add("offset", group.groupId(), partition, offset.offset(), offset.metadata()));
        }
    }

    private void addShareOffsets(String group) throws Exception {
        admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get()
                .forEach((partition, info) -> add("share", group, partition, info.startOffset(), info.lag()));
    }

    private void addTransactionsAndQuotas() throws Exception {
        for (TransactionListing transaction : admin.listTransactions().all().get()) {
            // Not its state: the open transaction has timed out since.
            add("transaction", transaction.transactionalId(), transaction.producerId());
        }
        admin.describeClientQuotas(ClientQuotaFilter.all())
                .entities()
                .get()
                .forEach((entity, quotas) -> add("quota", entity.entries(), new TreeMap<>(quotas)));
    }

    private void addReassignments() throws Exception {
        admin.listPartitionReassignments()
                .reassignments()
                .get()
                .forEach((partition, move) ->
                        add("reassignment", partition, move.addingReplicas(), move.removingReplicas()));
    }

    private void add(Object... words) {
        lines.add(Stream.of(words).map(String::valueOf).collect(Collectors.joining(" ")));
    }
}
