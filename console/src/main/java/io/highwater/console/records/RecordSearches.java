package io.highwater.console.records;

import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.observe.http.BadRequestException;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.console.schema.RecordDecoder;
import io.highwater.console.schema.SchemaRegistry;
import io.highwater.controlplane.TopicView;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.highwater.storage.validation.RecordPreview;
import io.highwater.storage.validation.RecordPreviews.Limits;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of all searches of a node, one at a time. So they take at most one core, and hold one fetch response.
 * Any thread.
 */
public final class RecordSearches implements AutoCloseable {
    /** After this time a step begins no further fetch. */
    private static final long STEP_MS = 5_000;

    /** Of each record of a step. */
    private static final Limits PREVIEW = new Limits(1_024, 1_024, 16, 0);

    /** Of one record that the page shows whole. */
    private static final Limits WHOLE = new Limits(256 << 10, 256 << 10, 1_000, 256 << 10);

    private static final int MAX_WAITING = 16;

    /** A request waits so long for schemas, to spare its client another step. */
    private static final long SCHEMA_WAIT_MS = 1_000;

    private static final int MAX_SCHEMA_WAITS = 2;
    private static final int NOT_FOUND = 404;
    private static final int UNPROCESSABLE = 422;
    private static final int UNAVAILABLE = 503;

    private final PeerRequests peers;
    private final Clock clock;
    private final @Nullable SchemaRegistry registry;

    /** Only one request waits for schemas, because it keeps one of the few places of its route. */
    private final Semaphore schemaWait = new Semaphore(1);

    private final ThreadPool thread = ThreadPool.single("highwater-searches", MAX_WAITING);

    /** Used by that thread. */
    private final LeaderReads.Sender sender;

    private final KnownMarkers markers = new KnownMarkers();

    /** Starts no thread yet. The responses of {@code peers} are limited to {@link #maxBatchBytes}. */
    public RecordSearches(PeerRequests peers, @Nullable SchemaRegistry registry, Clock clock) {
        this.clock = clock;
        this.registry = registry;
        this.peers = peers;
        this.sender = new SingleRequests(peers::send);
    }

    /** Of a batch as it is stored, and of a whole value. */
    public static int maxBatchBytes() {
        return (int) HeapBound.SEARCHED_BATCH.bytes();
    }

    /**
     * One step.
     *
     * @param cursor null for the first one
     * @param isGone whether the client has gone, which ends the step early
     */
    public CompletionStage<SearchReport> step(
            TopicView topic, RecordQuery query, @Nullable SearchCursor cursor, BooleanSupplier isGone) {
        return decoding(topic, query.beganMs(), isGone, MAX_SCHEMA_WAITS, (decoder, isLate) -> {
            var step = new SearchStep(sender, topic, query, cursor, PREVIEW, decoder);
            long wallMs = clock.wallMs();
            var unused = step.run(markers, isLate);
            return step.report(wallMs);
        });
    }

    /** One record as the page shows it. Fails with a {@link BadRequestException} that says why there is none. */
    public CompletionStage<ShownRecord> record(TopicView topic, int partition, long offset, BooleanSupplier isGone) {
        return decoding(
                topic,
                clock.wallMs(),
                isGone,
                MAX_SCHEMA_WAITS,
                (decoder, isLate) -> ShownRecord.of(
                        read(
                                topic,
                                partition,
                                offset,
                                WHOLE,
                                decoder,
                                step -> step.runWithoutPostponing(markers, isLate)),
                        RecordQuery.Matching.SHOWN));
    }

    /** All bytes of one part of a record. Fails in the same way. */
    public CompletionStage<ByteBuffer> bytes(
            TopicView topic, int partition, long offset, PartName name, BooleanSupplier isGone) {
        return submit(isGone, isLate -> {
            RecordPreview.Part part = name.in(
                    read(topic, partition, offset, name.limits(maxBatchBytes()), null, step -> step.find(isLate))
                            .preview());
            if (part == null) {
                throw refusal(NOT_FOUND, "the " + name + " at offset " + offset + " is null");
            }
            if (part.start().remaining() < part.sizeBytes()) {
                throw refusal(
                        UNPROCESSABLE,
                        "the " + name + " has over " + (maxBatchBytes() >> 20) + " MiB; read it with a consumer");
            }
            return part.start();
        });
    }

    private FoundRecord read(
            TopicView topic,
            int partition,
            long offset,
            Limits limits,
            @Nullable RecordDecoder decoder,
            Function<SearchStep, List<FoundRecord>> run) {
        var only = new SearchCursor(topic.id(), 0, List.of(new SearchCursor.Range(partition, offset, offset + 1, 1)));
        var step = new SearchStep(
                sender, topic, RecordQuery.of(partition, RecordQuery.Origin.START, 0, 1), only, limits, decoder);
        List<FoundRecord> found = run.apply(step);
        if (found.isEmpty()) {
            throw whyNone(step.report(0), offset);
        }
        return found.get(0);
    }

    private static CompletionException whyNone(SearchReport report, long offset) {
        if (!report.waiting().isEmpty()) {
            return refusal(UNAVAILABLE, report.waiting().get(0).reason());
        }
        boolean isInLog = report.passed() > 0;
        return isInLog && !report.skipped().isEmpty()
                ? refusal(UNPROCESSABLE, report.skipped().get(0).reason())
                : refusal(NOT_FOUND, "there is no record at offset " + offset);
    }

    /** Does the work again if the schemas that it has missed come soon. No thread waits for them. */
    private <T> CompletionStage<T> decoding(
            TopicView topic,
            long beganMs,
            BooleanSupplier isGone,
            int waitsLeft,
            BiFunction<@Nullable RecordDecoder, BooleanSupplier, T> work) {
        RecordDecoder decoder =
                registry == null ? null : new RecordDecoder(registry, topic.name(), clock.wallMs() - beganMs);
        CompletionStage<T> result = submit(isGone, isLate -> work.apply(decoder, isLate));
        if (decoder == null || waitsLeft == 0) {
            return result;
        }
        return result.handle((value, failure) -> decoder)
                .thenCompose(this::getsSchemas)
                .thenCompose(hasThem -> hasThem ? decoding(topic, beganMs, isGone, waitsLeft - 1, work) : result);
    }

    private CompletionStage<Boolean> getsSchemas(RecordDecoder decoder) {
        if (decoder.misses() == 0 || !schemaWait.tryAcquire()) {
            return CompletableFuture.completedFuture(false);
        }
        return clock.completeOnTimeout(decoder.lookups().thenApply(done -> true), false, SCHEMA_WAIT_MS)
                .whenComplete((hasThem, failure) -> schemaWait.release());
    }

    private <T> CompletionStage<T> submit(BooleanSupplier isGone, Function<BooleanSupplier, T> work) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        long deadlineMs = clock.monotonicMs() + STEP_MS;
                        return work.apply(() -> isGone.getAsBoolean() || clock.monotonicMs() >= deadlineMs);
                    },
                    thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(refusal(UNAVAILABLE, "too many searches wait; ask another broker"));
        }
    }

    private static CompletionException refusal(int status, String sentence) {
        return new CompletionException(new BadRequestException(status, sentence));
    }

    @Override
    public void close() {
        thread.shutdownNow();
        peers.close();
        if (registry != null) {
            registry.close();
        }
    }
}
