package io.highwater.broker.backup;

import io.highwater.broker.backup.BackupStep.Answer;
import io.highwater.broker.backup.BackupStep.Kind;
import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.time.Clock;
import io.highwater.coordination.history.Phrases;
import io.highwater.tiering.access.ByteQuota;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One broker's part in one attempt at a backup. Its steps run one after the other on the worker. It ends by itself if a
 * step fails, its command falls silent, or it takes too much of a disk. Any thread.
 */
final class BackupSession {
    private static final long MAX_SILENCE_MS = 30_000;
    private static final long WATCH_EVERY_MS = 1_000;

    private final String token;
    private final List<Integer> brokers;
    private final BackupServices services;
    private final BackupStore store;
    private final Executor worker;
    private final Cut cut;
    private final ScheduledFuture<?> watching;
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private final AtomicLong uploadedBytes = new AtomicLong();

    /** Guarded by this. */
    private final Map<Kind, CompletableFuture<Answer>> steps = new EnumMap<>(Kind.class);

    private volatile long askedAtMs = Clock.SYSTEM.monotonicMs();
    private volatile long leftBytes;
    private volatile @Nullable String whyEnded;

    BackupSession(
            BackupStep first,
            BackupServices services,
            BackupStore store,
            Executor worker,
            ScheduledExecutorService watch) {
        this.token = first.token();
        this.brokers = first.brokers();
        this.services = services;
        this.store = store;
        this.worker = worker;
        this.cut = new Cut(services);
        this.watching =
                watch.scheduleWithFixedDelay(this::watch, WATCH_EVERY_MS, WATCH_EVERY_MS, TimeUnit.MILLISECONDS);
    }

    boolean isOf(BackupStep step) {
        return token.equals(step.token());
    }

    /** Whether it has ended, and holds nothing any more. */
    boolean isOver() {
        return over.isDone();
    }

    CompletableFuture<Void> whenOver() {
        return over;
    }

    Answer progress() {
        return new Answer(false, "", List.of(), uploadedBytes.get(), leftBytes, null, null);
    }

    /** Begins the step, unless it has been asked before. */
    synchronized CompletableFuture<Answer> take(BackupStep step) throws IOException {
        askedAtMs = Clock.SYSTEM.monotonicMs();
        CompletableFuture<Answer> begun = steps.get(step.kind());
        if (begun != null) {
            return begun;
        }
        checkNotEnded();
        if (step.kind().ordinal() != steps.size()) {
            throw new IOException("the step " + step.kind() + " is out of order");
        }
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        steps.put(step.kind(), answer);
        worker.execute(() -> {
            try {
                checkNotEnded();
                answer.complete(run(step));
            } catch (IOException | RuntimeException e) {
                if (end(reasonOf(e))) {
                    Backups.LOG.warn("The backup has failed: {}", reasonOf(e), e instanceof IOException ? null : e);
                }
                answer.completeExceptionally(e);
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
        watching.cancel(false);
        var unused = cut.release();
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
        SharedObjects shared = new SharedObjects(services, store, brokers);
        switch (step.kind()) {
            case OPEN -> {
                return isFirst
                        ? new Answer(true, shared.nextId().toString(), List.of(), 0, 0, null, null)
                        : Answer.DONE;
            }
            case HOLD -> cut.hold();
            case NOTE_GROUPS -> cut.note(true);
            case NOTE_LOGS -> cut.note(false);
            case RELEASE -> {
                if (!cut.release()) {
                    throw new TryAgainException(
                            "the cut took longer than the " + Cut.MAX_HOLD_MS + " ms for which commits may wait");
                }
            }
            case METADATA -> {
                return isFirst ? Answer.stored(shared.putMetadata(prefix(step), cut.timeMs()), 0) : Answer.DONE;
            }
            case UPLOAD -> {
                return Answer.stored(List.of(upload(step)), uploadedBytes.get());
            }
            case FINISH -> {
                return isFirst ? shared.finish(idOf(step), step) : Answer.DONE;
            }
            case END -> throw new IllegalArgumentException("the end is no step");
        }
        return Answer.DONE;
    }

    private Extent upload(BackupStep step) throws IOException {
        BackupCatalog catalog;
        try {
            catalog = store.readJson(step.files().get(1), BackupCatalog.class);
        } catch (IOException e) {
            throw new IOException("it cannot read what broker " + brokers.get(0)
                    + " has just stored; all brokers need the same store: " + e.getMessage());
        }
        List<NotedLog> logs = cut.confirm(catalog);
        ByteQuota quota = new ByteQuota(this::bytesPerSecond, System::nanoTime);
        LogUpload.Pace pace = bytes -> {
            checkNotEnded();
            while (bytes > 0 && bytesPerSecond() > 0 && !quota.tryUse(bytes)) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
                checkNotEnded();
            }
            uploadedBytes.addAndGet(bytes);
        };
        try (ObjectWriter objects = new ObjectWriter(store, prefix(step) + "." + services.nodeId())) {
            return new LogUpload(objects, pace).run(logs, EarlierLogs.find(store, services.tag(), logs));
        }
    }

    private long bytesPerSecond() {
        return services.config().current().getLong("highwater.backup.bytes.per.second");
    }

    private String prefix(BackupStep step) throws IOException {
        return idOf(step) + "." + token;
    }

    private BackupId idOf(BackupStep step) throws IOException {
        BackupId id = BackupId.parse(step.id());
        if (id == null || !id.tag().equals(services.tag())) {
            throw new IOException("this is no backup of its cluster, " + services.clusterId());
        }
        return id;
    }

    private void checkNotEnded() throws TryAgainException {
        String reason = whyEnded;
        if (reason != null) {
            throw new TryAgainException(reason);
        }
    }

    private void watch() {
        leftBytes = cut.sizeBytes();
        String reason = Clock.SYSTEM.monotonicMs() - askedAtMs > MAX_SILENCE_MS
                ? "its command has been silent for " + Phrases.duration(MAX_SILENCE_MS)
                : cut.whyTooLarge();
        if (reason != null && end(reason)) {
            Backups.LOG.warn("The backup is given up: {}", reason);
        }
    }
}
