package io.highwater.broker.backup;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleView;
import io.highwater.broker.replicas.ProcessLimits;
import io.highwater.controlplane.ClusterImage;
import io.highwater.coordination.txn.CommitHold;
import io.highwater.storage.log.LogSnapshot;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * What one broker leads at the moment of a backup. It notes the committed records of those logs while all brokers hold
 * back commits, so each transaction has its commit marker in all its partitions or in none. For the worker, unless a
 * method says otherwise.
 */
final class Cut implements AutoCloseable {
    static final long MAX_HOLD_MS = 800;

    /** The segments that only a backup keeps may take this part of those that can be open. */
    private static final int OPEN_SEGMENTS_PART = 4;

    private final BackupServices services;
    private final Map<String, LeaderSnapshot> logs = new ConcurrentHashMap<>();

    /** The leader epochs in which it has coordinated transactions, by partition. */
    private final Map<Integer, Integer> coordinated = new HashMap<>();

    private volatile @Nullable CommitHold hold;
    private ClusterImage imageAfterNotes = ClusterImage.empty();
    private long timeMs;

    Cut(BackupServices services) {
        this.services = services;
    }

    long timeMs() {
        return timeMs;
    }

    /** Returns when all commits that were decided here have their markers. */
    void hold() throws TryAgainException {
        CommitHold begun = services.transactions().holdCommits(MAX_HOLD_MS);
        hold = begun;
        timeMs = services.clock().wallMs();
        List<CompletableFuture<Void>> finished = new ArrayList<>();
        for (Partition replica : services.partitions().hosted()) {
            RoleView role = replica.role();
            TopicPartition name = replica.topicPartition();
            if (role.leading() && name.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
                coordinated.put(name.partition(), role.leaderEpoch());
                finished.add(services.transactions().finishCommits(begun, name.partition(), role.leaderEpoch()));
            }
        }
        try {
            services.clock()
                    .orTimeout(CompletableFuture.allOf(finished.toArray(new CompletableFuture<?>[0])), 2 * MAX_HOLD_MS)
                    .join();
        } catch (CompletionException e) {
            Throwable cause = Errors.maybeUnwrapException(e);
            throw new TryAgainException("its coordinator of transactions is not ready: "
                    + (cause instanceof TimeoutException ? "its log does not commit records" : cause.getMessage()));
        }
    }

    void noteGroupLogs() {
        note(topic -> Topic.isInternal(topic) && !topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME));
    }

    void noteOtherLogs() {
        note(topic -> !Topic.isInternal(topic) && FirstBrokerSteps.isInCatalog(topic));
        imageAfterNotes = services.controlPlane().image();
    }

    private void note(Predicate<String> topics) {
        for (Partition replica : services.partitions().hosted()) {
            RoleView role = replica.role();
            LogSnapshot records =
                    role.leading() && topics.test(replica.topicPartition().topic())
                            ? replica.snapshotCommitted(role.leaderEpoch())
                            : null;
            if (records != null) {
                LeaderSnapshot log = new LeaderSnapshot(replica, role.leaderEpoch(), records);
                logs.put(log.key(), log);
            }
        }
    }

    /** Lets commits go on. Returns whether none was decided since {@link #hold}. Any thread. */
    boolean release() {
        CommitHold present = hold;
        return present != null && present.release();
    }

    /**
     * The logs to upload, in the order of the catalog. A broker does not know at once that it has been replaced, so the
     * catalog, which was made later, must have the same leader epochs.
     */
    List<LeaderSnapshot> confirm(BackupCatalog catalog) throws TryAgainException {
        List<LeaderSnapshot> confirmed = new ArrayList<>();
        for (BackupCatalog.Topic topic : catalog.topics()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                BackupCatalog.Partition partition = topic.partitions().get(index);
                if (partition.leader() != services.nodeId()) {
                    continue;
                }
                LeaderSnapshot log = logs.get(LeaderSnapshot.keyOf(topic.id(), index));
                int notedEpoch = log == null ? -1 : log.leaderEpoch();
                int epoch = topic.isBackedUp() ? notedEpoch : coordinated.getOrDefault(index, -1);
                boolean isNew = partition.leaderEpoch() == 0
                        && imageAfterNotes.partition(Uuid.fromString(topic.id()), index) == null;
                if (epoch != partition.leaderEpoch() && !isNew) {
                    throw new TryAgainException(topic.name() + "-" + index
                            + " has just got this leader, or is offline here, or has too few in-sync replicas to know"
                            + " what is committed");
                }
                if (log != null) {
                    confirmed.add(log);
                }
            }
        }
        Set<LeaderSnapshot> needed = new HashSet<>(confirmed);
        logs.values().stream()
                .filter(log -> !needed.contains(log))
                .forEach(log -> log.records().close());
        return confirmed;
    }

    /** Of the segments that are still leased. Any thread. */
    long sizeBytes() {
        return logs.values().stream()
                .mapToLong(log -> log.records().sizeBytes())
                .sum();
    }

    /** Why the backup has to give way; null unless the deleted segments that it keeps take too much. Any thread. */
    @Nullable
    String whyTooLarge() {
        Map<Path, Long> keptBytes = new HashMap<>();
        int keptSegments = 0;
        for (LeaderSnapshot log : logs.values()) {
            LogSnapshot.Kept kept = log.records().kept();
            keptSegments += kept.segments();
            keptBytes.merge(
                    Objects.requireNonNull(log.replica().log().directory().getParent()), kept.bytes(), Long::sum);
        }
        if (keptSegments > 0
                && keptSegments > ProcessLimits.of(services.config().current()).ownFiles() / OPEN_SEGMENTS_PART) {
            return keptSegments + " deleted segments that were not uploaded yet keep too many files open";
        }
        return keptBytes.entrySet().stream()
                .filter(kept -> kept.getValue() > kept.getKey().toFile().getUsableSpace())
                .map(kept -> kept.getKey() + " needs the room of deleted segments that were not uploaded yet")
                .findAny()
                .orElse(null);
    }

    @Override
    public void close() {
        var unused = release();
        logs.values().forEach(log -> log.records().close());
        logs.clear();
    }
}
