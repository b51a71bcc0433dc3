package io.highwater.broker.backup;

import io.highwater.broker.backup.BackupStep.Answer;
import io.highwater.broker.backup.BackupStep.Results;
import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.BackupExpiry;
import io.highwater.broker.backup.store.BackupHistories;
import io.highwater.broker.backup.store.BackupHistory;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.backup.store.ObjectNames;
import io.highwater.broker.backup.store.ProtectiveSettings;
import io.highwater.broker.backup.store.TopicPatterns;
import io.highwater.broker.backup.store.UnfinishedTopics;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.MetadataIdentity;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TieredIndex;
import io.highwater.controlplane.TopicView;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.config.ConfigResource;

/** What one broker does for all: it names a backup, stores the metadata, and writes the manifest. For the worker. */
record FirstBrokerSteps(BackupServices services, BackupStore store, List<Integer> brokers, BackupStep.Options options) {

    /** A backup has the remote records themselves, and so needs no index of tiered storage. */
    static boolean isInCatalog(String topic) {
        return !topic.equals(TieredIndex.TOPIC);
    }

    /** Chooses the id. Fails if the backup could not succeed now, so that no commit waits in vain. */
    Answer open() throws IOException {
        store.create();
        BackupHistories histories = new BackupHistories(store);
        ClusterImage image = services.currentImage();
        var unused = topicsOf(image);
        BackupId newest = histories.continuedBy(services.clusterId(), MetadataIdentity.of(image));
        long now = TimeUnit.MILLISECONDS.toSeconds(services.clock().wallMs());
        BackupId id = newest == null
                ? new BackupId(now, histories.freeTag(services.clusterId()))
                : new BackupId(Math.max(now, newest.epochSecond() + 1), newest.tag());
        List<String> idle = options.excludedTopics().stream()
                .filter(pattern -> image.topicNames().stream().noneMatch(name -> TopicPatterns.matches(pattern, name)))
                .toList();
        List<String> warnings = idle.isEmpty()
                ? List.of()
                : List.of("--exclude-topics leaves out nothing for " + Phrases.list(idle)
                        + ": there is no such topic, or it is internal");
        return new Answer(true, new Results(id.toString(), null, null, List.of(), 0), 0, null, warnings);
    }

    /** Stores Kafka's records and the catalog. */
    Answer putMetadata(String prefix, long timeMs) throws IOException {
        ClusterImage image = services.currentImage();
        BrokerConfig config = services.config().current();
        BackupCatalog catalog = new BackupCatalog(
                timeMs, image.offset(), config.tieredStore(), ProtectiveSettings.of(config), topicsOf(image));
        Extent metadata = store.putCompressed(prefix + ".metadata", image::writeRecords);
        return Answer.done(new Results(null, metadata, store.putJson(prefix + ".catalog", catalog), List.of(), 0));
    }

    /** Writes the manifest if all that it names is in the store, and expires old backups. */
    Answer finish(BackupId id, Results all, BackupExpiry.Progress progress) throws IOException {
        Extent metadata = all.metadata();
        Extent storedCatalog = all.catalog();
        if (metadata == null || storedCatalog == null || all.indexes().size() != brokers.size()) {
            throw new IOException("the backup " + id + " lacks its metadata, or the index of a broker");
        }
        BackupId history = historyOf(id, store.readIdentity(metadata, storedCatalog));
        BackupCatalog catalog = store.readJson(storedCatalog, BackupCatalog.class);
        List<BackupCatalog.Topic> topics =
                catalog.topics().stream().filter(topic -> !topic.isInternal()).toList();
        Set<Integer> allBrokers = new TreeSet<>(brokers);
        catalog.topics().forEach(topic -> topic.partitions().forEach(each -> allBrokers.addAll(each.replicas())));
        Manifest manifest = new Manifest(
                Manifest.VERSION,
                id.toString(),
                services.clusterId(),
                history.toString(),
                catalog.timeMs(),
                List.copyOf(allBrokers),
                topics.size(),
                topics.stream().mapToInt(topic -> topic.partitions().size()).sum(),
                storedBytes(id.tag(), all.indexes()),
                all.uploadedBytes(),
                metadata,
                storedCatalog,
                all.indexes(),
                options.excludedTopics());
        store.putManifest(manifest);
        Backups.LOG.info("The backup {} is complete", id);
        List<String> warnings = new ArrayList<>(expire(id, progress));
        services.conditions().forEach(condition -> warnings.add(condition.text() + ". " + condition.remedy()));
        ClusterImage image = services.controlPlane().image();
        warnings.addAll(UnfinishedTopics.among(image.topicNames(), image));
        return new Answer(true, Results.uploaded(0), 0, manifest, warnings);
    }

    /** Looks again, because another cluster with the same id may have taken the tag since {@link #open}. */
    private BackupId historyOf(BackupId id, MetadataIdentity identity) throws IOException {
        BackupHistories histories = new BackupHistories(store);
        BackupId newest = histories.newestOf(services.clusterId()).stream()
                .filter(each -> each.tag().equals(id.tag()))
                .findFirst()
                .orElse(null);
        if (newest == null) {
            return id;
        }
        if (newest.compareTo(id) >= 0 || !newest.equals(histories.continuedBy(services.clusterId(), identity))) {
            throw new TryAgainException("the store has got the backup " + newest + " meanwhile");
        }
        return histories.of(newest).name();
    }

    private long storedBytes(String tag, List<Extent> indexes) throws IOException {
        ObjectNames present = store.objects(tag, id -> true);
        AtomicLong bytes = new AtomicLong();
        for (Extent index : indexes) {
            store.readIndex(index, log -> {
                for (LogIndex.Piece piece : log.pieces()) {
                    if (!present.has(piece.bytes())) {
                        throw new TryAgainException(store.locationOf(
                                        piece.bytes().object()) + " was deleted, cut or archived during the backup");
                    }
                }
                bytes.addAndGet(log.sizeBytes());
            });
        }
        return bytes.get();
    }

    /** Returns a warning if it has failed, or has left backups with this cluster's id alone. */
    private List<String> expire(BackupId newest, BackupExpiry.Progress progress) {
        int keep = services.config().current().getInt("highwater.backup.keep");
        try {
            BackupHistories histories = new BackupHistories(store);
            BackupHistory own = histories.of(newest);
            List<String> warnings = new ArrayList<>();
            if (keep > 0) {
                BackupExpiry.Result result = BackupExpiry.run(store, own, keep, false, progress);
                result.expired().forEach(id -> Backups.LOG.info("The backup {} has expired", id));
                warnings.addAll(result.warnings());
            }
            BackupId foreign = histories.newestOutside(own, services.clusterId());
            if (foreign == null) {
                return warnings;
            }
            String warning = "this cluster does not continue the backup " + foreign
                    + ", which has its id, and so expires nothing of that history. If the cluster has lost its data,"
                    + " restore from there; highwater backup list shows all histories";
            Backups.LOG.warn("The store has another history: {}", warning);
            warnings.add(warning);
            return warnings;
        } catch (IOException e) {
            Backups.LOG.warn("Old backups were not expired: {}", e.getMessage());
            return List.of("old backups were not expired: " + e.getMessage());
        }
    }

    private List<BackupCatalog.Topic> topicsOf(ClusterImage image) throws TryAgainException {
        List<BackupCatalog.Topic> topics = new ArrayList<>();
        for (TopicView topic : image.topics()) {
            if (isInCatalog(topic.name()) && !options.excludes(topic.name())) {
                List<BackupCatalog.Partition> partitions = new ArrayList<>();
                for (PartitionView partition : topic.partitions()) {
                    partitions.add(entryOf(partition));
                }
                Map<String, String> settings =
                        new TreeMap<>(image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic.name())));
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
}
