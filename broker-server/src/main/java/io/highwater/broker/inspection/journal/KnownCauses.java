package io.highwater.broker.inspection.journal;

import io.highwater.broker.inspection.journal.RefusalReport.Subject;
import io.highwater.text.Phrases;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Why a topic was not created, or a producer was fenced. The responses have only an error code for that, so a
 * {@link RefusalReport} lacks it. Keeps the newest {@link #CAPACITY} for as long as refusals. Any thread.
 */
public final class KnownCauses {
    static final int CAPACITY = 256;

    private final LongSupplier monotonicMs;

    /** The oldest first. */
    private final Map<Subject, Entry> entries = new LinkedHashMap<>();

    /**
     * Why requests about a subject were refused.
     *
     * @param text sentences that take the place of the general remedy
     * @param isFailure false for what also happens to healthy clients, such as a restart of a producer
     */
    public record Cause(Subject subject, String text, boolean isFailure) {}

    private record Entry(String text, long atMs, boolean isFailure) {}

    public KnownCauses(LongSupplier monotonicMs) {
        this.monotonicMs = monotonicMs;
    }

    public void onCreationFailed(String topic, String reason) {
        add(
                Subject.NONE.withTopic(topic, ""),
                true,
                "The topic does not exist, and its automatic creation has failed: " + Phrases.quoted(reason) + ".");
    }

    /** A missing topic was not created. Unless {@code byBroker}, only the client's request forbids it. */
    public void onCreationForbidden(String topic, boolean byBroker) {
        add(
                Subject.NONE.withTopic(topic, ""),
                false,
                "The topic does not exist, and "
                        + (byBroker
                                ? "auto.create.topics.enable is false"
                                : "the client does not allow its automatic creation")
                        + ". Check the name, or create the topic.");
    }

    public void onTimedOut(String transactionalId, int timeoutMs) {
        add(
                new Subject("", "", "", transactionalId),
                true,
                "The coordinator has aborted the transaction, because it took longer than its transaction.timeout.ms of "
                        + Phrases.duration(timeoutMs) + ". Commit sooner, or raise that.");
    }

    public void onReplaced(String transactionalId) {
        add(
                new Subject("", "", "", transactionalId),
                false,
                "Another producer has started with the same transactional.id. Give each one that runs its own.");
    }

    public void onCommittedAgain(String transactionalId) {
        add(
                new Subject("", "", "", transactionalId),
                false,
                "The transaction was already committed, so no record is lost. That commit raised the producer's epoch,"
                        + " and an EndTxn before version 5 cannot repeat it. Flink may send one when it recovers.");
    }

    /** Only a failure replaces a failure. An application whose transaction has timed out creates another producer, too. */
    private synchronized void add(Subject subject, boolean isFailure, String text) {
        Entry before = entries.get(subject);
        if (isFailure || before == null || !before.isFailure || hasEnded(before)) {
            entries.remove(subject);
            entries.put(subject, new Entry(text, monotonicMs.getAsLong(), isFailure));
        }
        if (entries.size() > CAPACITY) {
            entries.remove(entries.keySet().iterator().next());
        }
    }

    public synchronized List<Cause> recent() {
        entries.values().removeIf(this::hasEnded);
        return entries.entrySet().stream()
                .map(each -> new Cause(each.getKey(), each.getValue().text, each.getValue().isFailure))
                .toList();
    }

    private boolean hasEnded(Entry entry) {
        return monotonicMs.getAsLong() - entry.atMs > RefusalCounts.KEPT_MS;
    }
}
