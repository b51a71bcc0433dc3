package io.highwater.broker.observe.status;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.LogOutline;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.Partitions;
import io.highwater.storage.compaction.DirtyRange;
import io.highwater.storage.damage.DamagedReadException;
import io.highwater.storage.dir.PartitionMetadata;
import io.highwater.storage.log.LogAges;
import io.highwater.storage.log.LogCompaction;
import io.highwater.storage.log.SharedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads {@link LogOutline}s. It uses one disk worker at a time, so questions cannot occupy them all. Any thread. */
public final class LogOutlines {
    /** An answer lacks the outlines that are not read by then. */
    private static final long MAX_WAIT_MS = 3_000;

    /** Further questions get no outlines. */
    private static final int MAX_WAITING = 16;

    private final Partitions partitions;
    private final Supplier<BrokerConfig> config;
    private final Executor workers;
    private final Semaphore places = new Semaphore(MAX_WAITING);

    /** Guarded by this. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    public LogOutlines(Partitions partitions, Supplier<BrokerConfig> config, Executor workers) {
        this.partitions = partitions;
        this.config = config;
        this.workers = workers;
    }

    /** The same replicas with their outlines. Never fails. */
    synchronized CompletionStage<List<ReplicaAnswer>> addTo(List<ReplicaAnswer> replicas) {
        if (!places.tryAcquire()) {
            return CompletableFuture.completedFuture(replicas);
        }
        CompletableFuture<List<ReplicaAnswer>> answer = new CompletableFuture<>();
        last = last.handleAsync(
                        (earlier, failure) -> answer.complete(replicas.stream()
                                .map(each -> answer.isDone() ? each : withOutline(each))
                                .toList()),
                        workers)
                .whenComplete((done, failure) -> places.release());
        return partitions.clock().completeOnTimeout(answer, replicas, MAX_WAIT_MS);
    }

    private ReplicaAnswer withOutline(ReplicaAnswer answer) {
        ReplicaState state = answer.state();
        Partition partition = state == null
                ? null
                : partitions.lookup(state.topic(), state.partition()).partition();
        if (state == null || partition == null) {
            return answer;
        }
        try {
            return new ReplicaAnswer(
                    state,
                    answer.error(),
                    answer.diskFull(),
                    outline(partition, state, config.get(), partitions.clock().wallMs()));
        } catch (IOException | RuntimeException unreadable) {
            return answer; // retention reads the same, and reports the failure
        }
    }

    static @Nullable LogOutline outline(Partition partition, ReplicaState state, BrokerConfig config, long nowMs)
            throws IOException {
        LogAges ages = partition.log().ages();
        if (ages == null) {
            return null;
        }
        boolean isHeld = state.highWatermark() < state.logEndOffset()
                && partition.log().segmentBaseOffset(state.highWatermark()) <= state.logStartOffset();
        var sentences = new CleanupSentences(
                state,
                partition.log().settings(),
                ages,
                isHeld,
                config.getLong("log.retention.check.interval.ms"),
                nowMs);
        long oldestMs = partition.reads().timestampAt(state.logStartOffset());
        return new LogOutline(
                ages.writtenMs() < 0 ? -1 : Math.max(0, nowMs - ages.writtenMs()),
                oldestMs,
                ages.mayHaveAborts(),
                sentences.deletion(),
                sentences.retention(oldestMs),
                sentences.sizeLimit(),
                sentences.settings().compaction().compact() ? compaction(partition, sentences, config) : null,
                createdAgoMs(partition, nowMs),
                tail(partition, state.highWatermark(), ages.mayHaveAborts()));
    }

    /** Null if the last batches are corrupt, which the log has reported. */
    private static LogOutline.@Nullable Tail tail(Partition partition, long end, boolean mayHaveAborts)
            throws IOException {
        try {
            long markersFrom = partition.reads().endOfRecords(end, false);
            return new LogOutline.Tail(
                    markersFrom, mayHaveAborts ? partition.reads().endOfRecords(markersFrom, true) : markersFrom);
        } catch (DamagedReadException e) {
            return null;
        }
    }

    /** The file with the topic's id is written once, with the directory. */
    private static @Nullable Long createdAgoMs(Partition partition, long nowMs) throws IOException {
        Path file = partition.log().directory().resolve(PartitionMetadata.FILE_NAME);
        return Files.exists(file)
                ? Math.max(0, nowMs - Files.getLastModifiedTime(file).toMillis())
                : null;
    }

    private static LogOutline.@Nullable Sentence compaction(
            Partition partition, CleanupSentences sentences, BrokerConfig config) throws IOException {
        SharedLog log = partition.log();
        try (LogCompaction segments = log.compaction()) {
            return segments == null
                    ? null
                    : sentences.compaction(
                            DirtyRange.of(partition.cleaning(), segments, sentences.nowMs()),
                            log.segmentBaseOffset(log.logEndOffset()),
                            obstacle(partition, config));
        }
    }

    private static @Nullable String obstacle(Partition partition, BrokerConfig config) {
        if (!config.getBoolean("log.cleaner.enable")) {
            return "its leader has log.cleaner.enable=false";
        }
        if (config.getInt("log.cleaner.threads") == 0) {
            return "its leader has log.cleaner.threads=0";
        }
        return partition.cleaning().isUncleanable()
                ? "its compaction has failed, and the leader's log has the cause"
                : null;
    }
}
