package io.highwater.broker.backup;

import io.highwater.broker.backup.BackupStep.Answer;
import io.highwater.broker.backup.BackupStep.Kind;
import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.StoreRetries;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.scheduling.Timers;
import io.highwater.text.Phrases;
import io.highwater.tiering.store.MissingObjectException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One broker's part in one attempt at a backup. Its steps run one after the other on the worker. It ends by itself if a
 * step fails or stands still, its command falls silent, or it takes too much of a disk. Any thread.
 */
final class BackupSession {
    /** A command that was killed sends no END, and would keep the next backup out. */
    private static final long MAX_SILENCE_MS = 30_000;

    /** A step that makes no progress for so long, as on a disk that hangs, ends the attempt. */
    private static final long MAX_STANDSTILL_MS = 120_000;

    private static final long WATCH_EVERY_MS = 1_000;

    private final String attemptId;
    private final List<Integer> brokers;
    private final BackupStep.Options options;
    private final BackupServices services;
    private final BackupStore store;
    private final Executor worker;
    private final Cut cut;
    private final Runnable endWatch;
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private final AtomicLong uploadedBytes = new AtomicLong();

    /** The latest failure of the store that the command has not been sent. */
    private final AtomicReference<@Nullable String> storeFailure = new AtomicReference<>();

    /** Guarded by this. */
    private final Map<Kind, CompletableFuture<Answer>> steps = new EnumMap<>(Kind.class);

    private volatile long askedAtMs;
    private volatile long workedAtMs;
    private volatile long leftBytes;
    private volatile @Nullable String whyEnded;

    BackupSession(BackupStep first, BackupServices services, BackupStore store, Executor worker, Timers watch) {
        this.attemptId = first.attemptId();
        this.brokers = first.brokers();
        this.services = services;
        this.options = Objects.requireNonNullElse(first.options(), BackupStep.Options.DEFAULT);
        this.store = store.with(new StoreRetries(options.waitMs(), this::onRetry));
        this.worker = worker;
        this.cut = new Cut(services);
        this.askedAtMs = services.clock().monotonicMs();
        this.workedAtMs = askedAtMs;
        this.endWatch = watch.every(WATCH_EVERY_MS, WATCH_EVERY_MS, this::watch);
    }

    boolean isOf(BackupStep step) {
        return attemptId.equals(step.attemptId());
    }

    /** Whether it has ended, and holds nothing any more. */
    boolean isOver() {
        return over.isDone();
    }

    String whyNotOver() {
        String reason = whyEnded;
        return reason == null
                ? "another backup is running"
                : "it still waits for a disk or the store, after its last backup has ended: " + reason;
    }

    CompletableFuture<Void> whenOver() {
        return over;
    }

    Answer progress() {
        return Answer.running(
                uploadedBytes.get(),
                leftBytes,
                Stream.ofNullable(storeFailure.getAndSet(null)).toList());
    }

    /** Begins the step, unless it has been asked before. */
    synchronized CompletableFuture<Answer> take(BackupStep step) throws IOException {
        askedAtMs = services.clock().monotonicMs();
        CompletableFuture<Answer> begun = steps.get(step.kind());
        if (begun != null) {
            return begun;
        }
        checkNotEnded();
        if (EnumSet.range(Kind.OPEN, step.kind()).size() != steps.size() + 1) {
            throw new IOException("the step " + step.kind() + " is out of order");
        }
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        steps.put(step.kind(), answer);
        worker.execute(() -> {
            try {
                checkNotEnded();
                answer.complete(run(step));
            } catch (IOException | RuntimeException e) {
                answer.completeExceptionally(e);
                if (end(reasonOf(e))) {
                    Backups.LOG.warn("The backup has failed: {}", reasonOf(e), e instanceof IOException ? null : e);
                }
            }
        });
        return answer;
    }

    /** Returns whether it had not ended before. Does not wait. */
    synchronized boolean end(String reason) {
        if (whyEnded != null) {
            return false;
        }
        whyEnded = reason;
        endWatch.run();
        var unused = cut.release();
        steps.values().forEach(step -> step.completeExceptionally(new TryAgainException(reason)));
        worker.execute(() -> {
            try {
                cut.close();
            } finally {
                over.complete(null);
            }
        });
        return true;
    }

    static String reasonOf(Throwable failure) {
        return failure instanceof IOException && failure.getMessage() != null
                ? failure.getMessage()
                : failure.toString();
    }

    private Answer run(BackupStep step) throws IOException {
        boolean isFirst = brokers.get(0) == services.nodeId();
        FirstBrokerSteps first = new FirstBrokerSteps(services, store, brokers, options);
        switch (step.kind()) {
            case OPEN -> {
                return isFirst ? first.open() : Answer.DONE;
            }
            case HOLD -> cut.hold();
            case NOTE_GROUPS -> cut.noteGroupLogs();
            case NOTE_LOGS -> cut.noteOtherLogs();
            case RELEASE -> {
                if (!cut.release()) {
                    throw new TryAgainException(
                            "the cut took longer than the " + Cut.MAX_HOLD_MS + " ms for which commits may wait");
                }
            }
            case METADATA -> {
                leftBytes = cut.sizeBytes();
                return isFirst ? first.putMetadata(prefix(step), cut.timeMs()) : Answer.DONE;
            }
            case UPLOAD -> {
                return upload(step);
            }
            case FINISH -> {
                return isFirst ? first.finish(idOf(step), step.results(), line -> checkNotEnded()) : Answer.DONE;
            }
            case END -> throw new IllegalArgumentException("the end is no step");
        }
        return Answer.DONE;
    }

    private void onRetry(String reason) throws TryAgainException {
        checkNotEnded();
        Backups.LOG.info("The backup tries its store again: {}", reason);
        storeFailure.set("broker " + services.nodeId() + ": " + reason);
    }

    /** A client of NFS can remember for a minute that a folder was missing, so that is worth another attempt. */
    private BackupCatalog readCatalog(BackupStep step) throws IOException {
        boolean seesStore = store.exists();
        try {
            return store.readJson(Objects.requireNonNull(step.results().catalog()), BackupCatalog.class);
        } catch (IOException e) {
            if (seesStore && !(e instanceof MissingObjectException)) {
                throw e;
            }
            throw new TryAgainException("it cannot read what broker " + brokers.get(0)
                    + " has just stored; all brokers need the same store: " + e.getMessage());
        }
    }

    private Answer upload(BackupStep step) throws IOException {
        List<LeaderSnapshot> logs = cut.confirm(readCatalog(step));
        UploadPace pace = new UploadPace(
                () -> services.config().current().getLong("highwater.backup.bytes.per.second"),
                HeapBound.BACKUP.bytes(),
                this::checkNotEnded,
                uploadedBytes,
                services.clock());
        SnapshotBatches batches = new SnapshotBatches(pace);
        ReusablePieces stored = new ReusablePieces(store, batches, pace);
        Map<String, List<LogIndex.Piece>> reusable = stored.find(idOf(step).tag(), logs);
        Extent index;
        try (ObjectWriter objects = new ObjectWriter(store, prefix(step) + "." + services.nodeId(), pace)) {
            index = new LogUpload(objects, batches, pace).run(logs, reusable);
        }
        List<String> shortened = logs.stream()
                .filter(log -> log.startOffset() > log.records().startOffset())
                .map(log -> log.replica().topicPartition() + " at " + log.startOffset())
                .toList();
        List<String> warnings = new ArrayList<>(stored.warnings());
        if (!shortened.isEmpty()) {
            warnings.add("tiered records were deleted before their upload, so these logs start later: "
                    + Phrases.list(shortened));
        }
        return new Answer(
                true, new BackupStep.Results(null, null, null, List.of(index), uploadedBytes.get()), 0, null, warnings);
    }

    private String prefix(BackupStep step) throws IOException {
        return idOf(step) + "." + attemptId;
    }

    private BackupId idOf(BackupStep step) throws IOException {
        BackupId id = BackupId.parse(String.valueOf(step.results().id()));
        if (id == null || BackupId.tagsOf(services.clusterId()).noneMatch(id.tag()::equals)) {
            throw new IOException("this is no backup of its cluster, " + services.clusterId());
        }
        return id;
    }

    private void checkNotEnded() throws TryAgainException {
        String reason = whyEnded;
        if (reason != null) {
            throw new TryAgainException(reason);
        }
        workedAtMs = services.clock().monotonicMs();
    }

    private synchronized boolean isWorking() {
        return !steps.values().stream().allMatch(CompletableFuture::isDone);
    }

    private void watch() {
        long nowMs = services.clock().monotonicMs();
        leftBytes = cut.sizeBytes();
        String reason;
        if (nowMs - askedAtMs > MAX_SILENCE_MS) {
            reason = "its command has been silent for " + Phrases.duration(MAX_SILENCE_MS);
        } else if (isWorking() && nowMs - Math.max(workedAtMs, store.answeredAtMs()) > MAX_STANDSTILL_MS) {
            reason = "neither a log nor the store has delivered for " + Phrases.duration(MAX_STANDSTILL_MS);
        } else {
            reason = cut.whyTooLarge();
        }
        if (reason != null && end(reason)) {
            Backups.LOG.warn("The backup is given up: {}", reason);
        }
    }
}
