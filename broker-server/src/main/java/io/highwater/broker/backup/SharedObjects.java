package io.highwater.broker.backup;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.BackupExpiry;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.time.Clock;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TieredIndex;
import io.highwater.controlplane.TopicView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** What one broker does for all: it names a backup, stores the metadata, and writes the manifest. For the worker. */
record SharedObjects(BackupServices services, BackupStore store, List<Integer> brokers) {
    private static final long CATCH_UP_MS = 10_000;

    /** A backup has the remote records themselves, and so needs no index of tiered storage. */
    static boolean isInBackups(String topic) {
        return !topic.equals(TieredIndex.TOPIC);
    }

    /** Fails if the backup could not succeed now, so that no commit waits in vain. */
    BackupId nextId() throws IOException {
        store.create();
        BackupId newest = store.newest(services.tag());
        var unused = topicsOf(services.controlPlane().image());
        long now = TimeUnit.MILLISECONDS.toSeconds(Clock.SYSTEM.wallMs());
        return new BackupId(newest == null ? now : Math.max(now, newest.epochSecond() + 1), services.tag());
    }

    /** Stores the records and the catalog. */
    List<Extent> putMetadata(String prefix, long timeMs) throws IOException {
        ClusterImage image = currentImage();
        List<Integer> withSettings = image.configuredResources().stream()
                .filter(owner -> owner.type() == ConfigResource.Type.BROKER
                        && owner.name().matches("\\d{1,9}"))
                .map(owner -> Integer.valueOf(owner.name()))
                .sorted()
                .toList();
        BackupCatalog catalog = new BackupCatalog(
                timeMs, image.offset(), services.config().current().tieredStore(), withSettings, topicsOf(image));
        return List.of(
                store.putCompressed(prefix + ".records", image::writeRecords),
                store.putJson(prefix + ".catalog", catalog));
    }

    /** Writes the manifest if all that it names is in the store. */
    BackupStep.Answer finish(BackupId id, BackupStep step) throws IOException {
        List<Extent> files = step.files();
        List<Extent> indexes = files.subList(2, files.size());
        if (indexes.size() != brokers.size() || store.backups().contains(id)) {
            throw new IOException("the backup " + id + " exists already, or lacks the index of a broker");
        }
        BackupCatalog catalog = store.readJson(files.get(1), BackupCatalog.class);
        List<BackupCatalog.Topic> topics = catalog.topics().stream()
                .filter(topic -> topic.hasLogs() && !topic.holdsGroups())
                .toList();
        Set<Integer> allBrokers = new TreeSet<>(brokers);
        catalog.topics().forEach(topic -> topic.partitions().forEach(each -> allBrokers.addAll(each.replicas())));
        Manifest manifest = new Manifest(
                Manifest.VERSION,
                id.toString(),
                services.clusterId(),
                catalog.timeMs(),
                List.copyOf(allBrokers),
                topics.size(),
                topics.stream().mapToInt(topic -> topic.partitions().size()).sum(),
                storedBytes(indexes),
                step.uploadedBytes(),
                files.get(0),
                files.get(1),
                indexes);
        store.putManifest(manifest);
        Backups.LOG.info("The backup {} is complete", id);
        return new BackupStep.Answer(true, "", List.of(), 0, 0, manifest, expire());
    }

    private long storedBytes(List<Extent> indexes) throws IOException {
        Set<String> present = store.objects(services.tag());
        long bytes = 0;
        for (Extent index : indexes) {
            for (LogIndex.Log log : store.readJson(index, LogIndex.class).logs()) {
                for (LogIndex.Piece piece : log.pieces()) {
                    if (!present.contains(piece.bytes().object())) {
                        throw new TryAgainException(
                                store.locationOf(piece.bytes().object()) + " has vanished during the backup");
                    }
                }
                bytes += log.sizeBytes();
            }
        }
        return bytes;
    }

    /** Returns why it has failed, or null. */
    private @Nullable String expire() {
        int keep = services.config().current().getInt("highwater.backup.keep");
        try {
            if (keep > 0) {
                BackupExpiry.run(store, services.tag(), keep, false, line -> {})
                        .expired()
                        .forEach(id -> Backups.LOG.info("The backup {} has expired", id));
            }
            return null;
        } catch (IOException e) {
            Backups.LOG.warn("Old backups were not expired: {}", e.getMessage());
            return "old backups were not expired: " + e.getMessage();
        }
    }

    private List<BackupCatalog.Topic> topicsOf(ClusterImage image) throws TryAgainException {
        List<BackupCatalog.Topic> topics = new ArrayList<>();
        for (TopicView topic : image.topics()) {
            if (isInBackups(topic.name())) {
                List<BackupCatalog.Partition> partitions = new ArrayList<>();
                for (PartitionView partition : topic.partitions()) {
                    partitions.add(entryOf(partition));
                }
                Map<String, String> settings =
                        image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
                topics.add(new BackupCatalog.Topic(topic.name(), topic.id().toString(), settings, partitions));
            }
        }
        topics.sort(Comparator.comparing(BackupCatalog.Topic::name));
        return topics;
    }

    private BackupCatalog.Partition entryOf(PartitionView partition) throws TryAgainException {
        if (!brokers.contains(partition.leader())) {
            throw new TryAgainException(partition.topicPartition()
                    + (partition.leader() == PartitionView.NO_LEADER
                            ? " is offline: it has no leader"
                            : " is led by broker " + partition.leader() + ", which takes no part"));
        }
        List<Integer> replicas = new ArrayList<>(partition.replicas());
        replicas.removeAll(partition.addingReplicas());
        return new BackupCatalog.Partition(partition.leader(), partition.leaderEpoch(), replicas);
    }

    /** It has all that the controller has committed by now. */
    private ClusterImage currentImage() throws TryAgainException {
        long deadlineMs = Clock.SYSTEM.monotonicMs() + CATCH_UP_MS;
        long committed = services.controlPlane()
                .askHighWatermark()
                .toCompletableFuture()
                .exceptionally(failure -> -1L)
                .completeOnTimeout(-1L, CATCH_UP_MS, TimeUnit.MILLISECONDS)
                .join();
        while (committed >= 0 && Clock.SYSTEM.monotonicMs() < deadlineMs) {
            ClusterImage image = services.controlPlane().image();
            if (image.offset() + 1 >= committed) {
                return image;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        throw new TryAgainException("no active controller confirms that its metadata are current");
    }
}
