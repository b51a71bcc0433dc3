package io.highwater.tiering.rebuild;

import io.highwater.tiering.metadata.Catalog;
import io.highwater.tiering.metadata.MetadataTopic;
import io.highwater.tiering.store.StoreListing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.server.log.remote.metadata.storage.RemoteLogMetadataTopicPartitioner;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/**
 * Compares the store with the index, for each tiered partition of a running cluster, and adds what the index lacks. It
 * deletes nothing, and can be ended and repeated at any time.
 */
public final class IndexRebuild {
    private final Admin admin;
    private final IndexClient index;
    private final StoreListing store;
    private final boolean writes;
    private final Consumer<String> report;
    private int partitions;
    private long segments;
    private long faults;

    /**
     * What a run has found.
     *
     * @param segments those that the index lacked
     * @param faults gaps, unusable segments, and partitions that could not be checked
     */
    public record Result(int partitions, long segments, long faults) {}

    private IndexRebuild(Admin admin, IndexClient index, StoreListing store, boolean writes, Consumer<String> report) {
        this.admin = admin;
        this.index = index;
        this.store = store;
        this.writes = writes;
        this.report = report;
    }

    /**
     * Waits for the cluster and the store.
     *
     * @param writes false to change nothing
     * @param report gets a line for each partition, and one for each fault
     */
    public static Result run(
            Map<String, Object> client,
            Map<String, String> brokerSettings,
            int nodeId,
            boolean writes,
            Consumer<String> report)
            throws IOException, ExecutionException, InterruptedException {
        try (StoreListing store = new StoreListing(brokerSettings, nodeId);
                Admin admin = Admin.create(client);
                IndexClient index = new IndexClient(client)) {
            return new IndexRebuild(admin, index, store, writes, report).run();
        }
    }

    private Result run() throws IOException, ExecutionException, InterruptedException {
        List<TopicIdPartition> tiered = tieredPartitions();
        Map<Integer, List<TopicIdPartition>> byIndex = new TreeMap<>();
        if (!tiered.isEmpty()) {
            var partitioner = new RemoteLogMetadataTopicPartitioner(indexPartitions());
            tiered.forEach(
                    each -> byIndex.computeIfAbsent(partitioner.metadataPartition(each), none -> new ArrayList<>())
                            .add(each));
        }
        for (Map.Entry<Integer, List<TopicIdPartition>> its : byIndex.entrySet()) {
            rebuild(its.getKey(), its.getValue(), tiered.size());
        }
        return new Result(partitions, segments, faults);
    }

    private void rebuild(int indexPartition, List<TopicIdPartition> its, int total)
            throws IOException, ExecutionException, InterruptedException {
        // Before the index: a segment that leaves the disk meanwhile would seem to be missing in it.
        Map<TopicIdPartition, Long> localStarts = new LinkedHashMap<>();
        for (TopicIdPartition partition : its) {
            try {
                localStarts.put(partition, offset(partition, OffsetSpec.earliestLocal()));
            } catch (ExecutionException e) {
                onNoOffsets(next(partition, total), e);
            }
        }
        Catalog catalog = index.read(indexPartition);
        for (Map.Entry<TopicIdPartition, Long> each : localStarts.entrySet()) {
            TopicIdPartition partition = each.getKey();
            String where = next(partition, total);
            List<RemoteLogSegmentMetadata> stored = store.segmentsOf(partition, text -> fault(where + text));
            long logStart;
            try {
                logStart = offset(partition, OffsetSpec.earliest()); // last, or what retention deletes would be a gap
            } catch (ExecutionException e) {
                onNoOffsets(where, e);
                continue;
            }
            RebuildPlan plan = RebuildPlan.of(stored, catalog.of(partition).segments(), logStart, each.getValue());
            if (writes) {
                index.add(indexPartition, plan.restored());
            }
            segments += plan.restored().size();
            report.accept(where + stored.size() + " segments in the store, "
                    + plan.restored().size() + (writes ? " restored" : " to restore"));
            plan.gaps()
                    .forEach(gap -> fault(where + "the store lacks offsets " + gap.start() + " to " + (gap.end() - 1)));
        }
    }

    private void onNoOffsets(String where, ExecutionException cause) {
        fault(where + "not checked, because its leader does not tell its offsets: " + cause.getMessage());
    }

    /** Counts a partition, and returns the beginning of its lines. */
    private String next(TopicIdPartition partition, int total) {
        return "[" + ++partitions + "/" + total + "] " + partition.topicPartition() + ": ";
    }

    private void fault(String text) {
        faults++;
        report.accept(text);
    }

    private long offset(TopicIdPartition partition, OffsetSpec spec) throws ExecutionException, InterruptedException {
        return admin.listOffsets(Map.of(partition.topicPartition(), spec))
                .partitionResult(partition.topicPartition())
                .get()
                .offset();
    }

    private int indexPartitions() throws IOException, ExecutionException, InterruptedException {
        try {
            return describe(List.of(MetadataTopic.NAME)).get(0).partitions().size();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                throw new IOException(MetadataTopic.NAME + " does not exist: the brokers' events say why", e);
            }
            throw e;
        }
    }

    private List<TopicIdPartition> tieredPartitions() throws ExecutionException, InterruptedException {
        List<ConfigResource> topics = admin.listTopics().names().get().stream()
                .filter(name -> !name.equals(MetadataTopic.NAME))
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList();
        List<String> tiered = new ArrayList<>();
        for (var topic : admin.describeConfigs(topics).values().entrySet()) {
            if (isTiered(topic.getKey().name(), topic.getValue())) {
                tiered.add(topic.getKey().name());
            }
        }
        return describe(tiered).stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new TopicIdPartition(topic.topicId(), partition.partition(), topic.name())))
                .toList();
    }

    private boolean isTiered(String topic, Future<Config> settings) throws InterruptedException {
        try {
            ConfigEntry enabled = settings.get().get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);
            return enabled != null && Boolean.parseBoolean(enabled.value());
        } catch (ExecutionException e) {
            fault(topic + ": not checked, because its settings cannot be read: " + e.getMessage());
            return false;
        }
    }

    private List<TopicDescription> describe(List<String> names) throws ExecutionException, InterruptedException {
        return List.copyOf(
                new TreeMap<>(admin.describeTopics(names).allTopicNames().get()).values());
    }
}
