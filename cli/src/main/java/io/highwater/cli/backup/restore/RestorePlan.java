package io.highwater.cli.backup.restore;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.BackupCatalog.Topic;
import io.highwater.broker.backup.store.LostRange;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.backup.store.Suspension;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.controlplane.format.RestoredCluster;
import io.highwater.text.Phrases;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/** Decides what a restored cluster looks like. It depends on no node, so each of them comes to the same result. */
public final class RestorePlan {
    /** The original may have had more elections after the backup, and its clients ignore older epochs. */
    private static final int SKIPPED_LEADER_EPOCHS = 1_000;

    private final List<Integer> brokers;
    private final Map<Integer, Integer> replicaCounts = new HashMap<>();
    private int nextBroker;

    private RestorePlan(List<Integer> brokers) {
        this.brokers = brokers;
    }

    /**
     * What the user asks for.
     *
     * @param brokers empty for those of the backup
     * @param topics empty for all
     * @param clusterId null for one that follows from the rest. Nodes that were restored differently then refuse each other
     * @param lost what is skipped. Replicas that have skipped different offsets must not meet
     */
    public record Request(
            SortedSet<Integer> brokers,
            SortedSet<String> topics,
            @Nullable String clusterId,
            List<LostRange> lost) {}

    /** Throws an {@link IllegalArgumentException} with the reason if the backup does not allow it. */
    public static RestoredCluster of(Manifest manifest, BackupCatalog catalog, Request request) {
        Set<String> unknown = new TreeSet<>(request.topics());
        catalog.topics().stream().map(Topic::name).forEach(unknown::remove);
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException("the backup " + manifest.id() + " has no topic " + Phrases.list(unknown)
                    + "; an earlier one may have it");
        }
        if (manifest.clusterId().equals(request.clusterId())) {
            throw new IllegalArgumentException("the cluster id " + request.clusterId() + " is that of the original. A"
                    + " restored cluster needs a new one, so that no old node can join it: remove or change"
                    + " highwater.cluster.id");
        }
        RestorePlan plan =
                new RestorePlan(request.brokers().isEmpty() ? manifest.brokers() : List.copyOf(request.brokers()));
        List<Topic> topics = catalog.topics().stream()
                .filter(topic -> request.topics().isEmpty()
                        || topic.isInternal()
                        || request.topics().contains(topic.name()))
                .toList();
        topics.stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(partition -> partition.replicas().forEach(plan::count));
        String clusterId = request.clusterId();
        String lost = request.lost().stream()
                .map(range -> List.of(range.topic(), range.partition(), range.from(), range.to())
                        .toString())
                .collect(Collectors.joining());
        return new RestoredCluster(
                clusterId == null ? idOf(manifest.id() + plan.brokers + request.topics() + lost) : clusterId,
                manifest.id(),
                catalog.metadataOffset(),
                plan.brokers,
                topics.stream().map(plan::restored).toList(),
                SuspendedSettings.of(catalog.fileSettings(), topics).asSettings());
    }

    /** The settings of a topic that have their {@link Suspension#valueOf} until the restore is finished. */
    public static List<String> suspendedSettings(Topic topic) {
        String policy = topic.settings().get(TopicConfig.CLEANUP_POLICY_CONFIG);
        List<String> names = new ArrayList<>();
        if (!TopicConfig.CLEANUP_POLICY_COMPACT.equals(policy)) {
            names.addAll(Suspension.OF_RETENTION);
        }
        if (policy == null || policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            names.addAll(Suspension.OF_COMPACTION);
        }
        return topic.isInternal() ? List.of() : names;
    }

    /** Those with which a topic comes back. */
    public static Map<String, String> settingsOf(Topic topic) {
        Map<String, String> settings = new HashMap<>(topic.settings());
        settings.keySet().removeAll(TopicDefinition.TEMPORARY);
        settings.remove(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);
        suspendedSettings(topic).forEach(name -> settings.put(name, Suspension.valueOf(name)));
        return settings;
    }

    private RestoredCluster.Topic restored(Topic topic) {
        Map<String, String> settings = settingsOf(topic);
        List<RestoredCluster.Partition> partitions = new ArrayList<>();
        for (BackupCatalog.Partition old : topic.partitions()) {
            partitions.add(
                    new RestoredCluster.Partition(place(old.replicas()), old.leaderEpoch() + SKIPPED_LEADER_EPOCHS));
        }
        return new RestoredCluster.Topic(topic.name(), Uuid.fromString(topic.id()), settings, partitions);
    }

    /** Replicas stay on brokers with their old ids. The others go to the brokers with the fewest, and else in turns. */
    private List<Integer> place(List<Integer> old) {
        List<Integer> replicas = new ArrayList<>(old);
        replicas.retainAll(brokers);
        int wanted = Math.min(Math.max(1, old.size()), brokers.size());
        List<Integer> others = new ArrayList<>(brokers);
        Collections.rotate(others, -nextBroker++);
        others.removeAll(replicas);
        others.sort(Comparator.comparingInt(broker -> replicaCounts.getOrDefault(broker, 0)));
        for (int broker : others.subList(0, wanted - replicas.size())) {
            replicas.add(broker);
            count(broker);
        }
        return replicas;
    }

    private void count(int broker) {
        replicaCounts.merge(broker, 1, Integer::sum);
    }

    /** It begins with a letter, so no tool takes it for an option. */
    private static String idOf(String text) {
        UUID hash = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
        return new Uuid(hash.getMostSignificantBits() >>> 1, hash.getLeastSignificantBits()).toString();
    }
}
