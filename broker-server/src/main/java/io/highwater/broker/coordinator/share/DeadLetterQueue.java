package io.highwater.broker.coordinator.share;

import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.disk.DiskWorkers.Lane;
import io.highwater.broker.disk.Turns;
import io.highwater.broker.inspection.journal.UnwrittenDeadLetters;
import io.highwater.broker.partition.Partition;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.ErrorAnswers;
import io.highwater.coordination.delivery.DeadLetters;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Deadlines;
import io.highwater.scheduling.Retry;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes rejected and too often delivered records to the dead-letter topics of their groups, at least once. They wait
 * without a limit for a topic that cannot take them, whatever the cause, and count as records in flight meanwhile. They
 * are given up only if the group no longer names a topic. Any thread.
 */
public final class DeadLetterQueue {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterQueue.class);

    /** After each such round of failed attempts, a warning names the cause. */
    private static final long ROUND_MS = 60_000;

    private final Function<String, ShareSettings> settings;
    private final Clock clock;
    private final DeadLetterTopics topics;
    private final DeadLetterProducer producer;
    private final DiskWorkers disk;
    private final Deadlines deadlines;
    private final Retry retry;
    private final ShareMetrics metrics;
    private final UnwrittenDeadLetters unwritten;

    /** A group has one batch in memory, however many of its partitions wait for a slow topic. */
    private final Turns<String> turns = new Turns<>();

    /** What one attempt was about, and how it ended. */
    private record Attempt(List<DeadLetters> letters, ApiError error) {}

    public DeadLetterQueue(
            Function<String, ShareSettings> settings,
            DeadLetterTopics topics,
            DeadLetterProducer producer,
            DiskWorkers disk,
            Deadlines deadlines,
            Clock clock,
            ShareMetrics metrics,
            UnwrittenDeadLetters unwritten) {
        this.clock = clock;
        this.settings = settings;
        this.topics = topics;
        this.producer = producer;
        this.disk = disk;
        this.deadlines = deadlines;
        this.retry = new Retry(clock, ShareStateClient.BACKOFF, ROUND_MS);
        this.metrics = metrics;
        this.unwritten = unwritten;
    }

    /**
     * Writes the first of the letters, as many as fit into a batch. Never fails.
     *
     * @param isWanted false once another leader has to do it
     * @return those that are written or given up; the caller comes again with the others
     */
    CompletableFuture<List<DeadLetters>> write(
            String group, Partition source, List<DeadLetters> letters, BooleanSupplier isWanted) {
        String topic = settings.apply(group).deadLetterTopic();
        return retry.untilAsync(
                        deadlines,
                        () -> attempt(group, source, letters),
                        attempt -> attempt.error().isSuccess() || !isWanted.getAsBoolean() || !hasTopic(group))
                .thenApply(attempt -> {
                    if (attempt.error().isSuccess()) {
                        metrics.deadLettersWritten(count(attempt.letters()));
                    } else if (!isWanted.getAsBoolean()) {
                        return List.of();
                    } else if (hasTopic(group)) {
                        warnOfWait(group, source, attempt);
                        return List.of();
                    } else {
                        giveUp(group, topic, source, attempt);
                    }
                    return attempt.letters();
                });
    }

    private boolean hasTopic(String group) {
        return !settings.apply(group).deadLetterTopic().isEmpty();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose uses the inner future
    private CompletableFuture<Attempt> attempt(String group, Partition source, List<DeadLetters> letters) {
        String name = settings.apply(group).deadLetterTopic();
        Callable<CompletableFuture<Attempt>> send =
                () -> topics.usable(name).thenCompose(topic -> send(group, source, letters, topic));
        return turns.run(
                        group,
                        () -> disk.submit(Lane.READ, source.disk(), send)
                                .toCompletionStage()
                                .toCompletableFuture()
                                .thenCompose(sent -> sent))
                .exceptionally(failure -> new Attempt(letters, errorOf(ErrorAnswers.unwrap(failure))))
                .thenApply(attempt -> {
                    String reason = attempt.error().isSuccess() || name.isEmpty()
                            ? null
                            : attempt.error().messageWithFallback();
                    unwritten.onAttempt(group, source.topicPartition().topic(), name, reason);
                    return attempt;
                });
    }

    private CompletableFuture<Attempt> send(
            String group, Partition source, List<DeadLetters> letters, TopicView topic) {
        DeadLetterBatch batch = new DeadLetterBatch(
                group,
                source,
                letters,
                settings.apply(group).copiesDeadLetters(),
                topics.maxBatchBytes(topic.name()),
                clock.wallMs());
        if (batch.withoutCopy() > 0) {
            LOG.warn(
                    "{} dead letters of share group {} get no key and value: their records in {}, from offset {} on,"
                            + " are deleted, too large for {}, or need a codec that this node cannot load",
                    batch.withoutCopy(),
                    group,
                    source.topicPartition(),
                    letters.get(0).firstOffset(),
                    topic.name());
        }
        int index = source.topicPartition().partition() % topic.partitions().size();
        return producer.send(group, topic, index, batch.records()).thenApply(error -> {
            metrics.deadLettersSent(group, count(batch.covered()), error.isSuccess());
            return new Attempt(batch.covered(), error);
        });
    }

    private void warnOfWait(String group, Partition source, Attempt attempt) {
        LOG.warn(
                "Share group {} keeps records of {} in flight, from offset {} on, until it can write them to its"
                        + " dead-letter topic \"{}\": {}",
                group,
                source.topicPartition(),
                attempt.letters().get(0).firstOffset(),
                settings.apply(group).deadLetterTopic(),
                attempt.error().messageWithFallback());
    }

    private void giveUp(String group, String topic, Partition source, Attempt attempt) {
        long count = count(attempt.letters());
        unwritten.onLost(group, source.topicPartition().topic(), topic, count, DeadLetterTopics.NO_NAME);
        metrics.deadLettersLost(count);
        LOG.warn(
                "Share group {} archives {} records of {}, from offset {} on, without writing them to its dead-letter"
                        + " topic \"{}\": {}",
                group,
                count,
                source.topicPartition(),
                attempt.letters().get(0).firstOffset(),
                topic,
                DeadLetterTopics.NO_NAME);
    }

    /** Keeps the text, which {@link ApiError#fromThrowable} drops for unknown errors. */
    private static ApiError errorOf(Throwable failure) {
        boolean isBusy = failure instanceof RejectedExecutionException;
        return new ApiError(isBusy ? Errors.KAFKA_STORAGE_ERROR : Errors.forException(failure), failure.getMessage());
    }

    private static long count(List<DeadLetters> letters) {
        return letters.stream()
                .mapToLong(range -> range.lastOffset() - range.firstOffset() + 1)
                .sum();
    }
}
