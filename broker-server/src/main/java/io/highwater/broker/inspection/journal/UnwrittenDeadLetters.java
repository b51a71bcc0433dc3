package io.highwater.broker.inspection.journal;

import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The dead letters that wait for their topic, and those that share groups have given up. It keeps the newest
 * {@link #CAPACITY} rows of each kind. Any thread.
 */
public final class UnwrittenDeadLetters {
    /** As long as the alert {@code DeadLettersLost} fires. */
    static final long KEPT_MS = 3_600_000;

    /** Longer than an attempt takes. A wait that is not renewed has gone to another leader. */
    static final long WAIT_KEPT_MS = 60_000;

    static final int CAPACITY = 256;

    private final LongSupplier monotonicMs;

    /** The oldest first. */
    private final Map<Key, Row<Loss>> losses = new LinkedHashMap<>();

    private final Map<Key, Row<Wait>> waits = new LinkedHashMap<>();

    /** What one group has lost of one topic. Long text is cut. The reason is a clause. */
    public record Loss(
            String group, String topic, String deadLetterTopic, long records, long lastAgoMs, String reason) {}

    /**
     * Why the letters of one group for one topic cannot be written now. Long text is cut.
     *
     * @param reason a clause in which "it" is the dead-letter topic, or the message of an error
     */
    public record Wait(String group, String topic, String deadLetterTopic, String reason) {}

    private record Key(String group, String topic) {}

    private record Row<T>(T value, long lastMs) {}

    UnwrittenDeadLetters(LongSupplier monotonicMs) {
        this.monotonicMs = monotonicMs;
    }

    /** A write has ended. The failure is null if the letters wait no longer. */
    public synchronized void onAttempt(String group, String topic, String deadLetterTopic, @Nullable String failure) {
        Key key = new Key(Phrases.cut(group), topic);
        waits.remove(key);
        if (failure != null) {
            put(waits, key, new Wait(key.group, topic, Phrases.cut(deadLetterTopic), Phrases.cut(failure)));
        }
    }

    public synchronized void onLost(String group, String topic, String deadLetterTopic, long records, String reason) {
        removeEnded();
        Key key = new Key(Phrases.cut(group), topic);
        Row<Loss> before = losses.remove(key);
        long sum = records + (before == null ? 0 : before.value.records);
        put(losses, key, new Loss(key.group, topic, Phrases.cut(deadLetterTopic), sum, 0, Phrases.cut(reason)));
    }

    public synchronized List<Loss> losses() {
        removeEnded();
        long nowMs = monotonicMs.getAsLong();
        List<Loss> all = new ArrayList<>();
        losses.forEach((key, row) -> all.add(new Loss(
                key.group,
                key.topic,
                row.value.deadLetterTopic,
                row.value.records,
                nowMs - row.lastMs,
                row.value.reason)));
        return all;
    }

    public synchronized List<Wait> waits() {
        removeEnded();
        return waits.values().stream().map(Row::value).toList();
    }

    private <T> void put(Map<Key, Row<T>> rows, Key key, T value) {
        rows.put(key, new Row<>(value, monotonicMs.getAsLong()));
        if (rows.size() > CAPACITY) {
            rows.remove(rows.keySet().iterator().next());
        }
    }

    private void removeEnded() {
        long nowMs = monotonicMs.getAsLong();
        losses.values().removeIf(row -> nowMs - row.lastMs > KEPT_MS);
        waits.values().removeIf(row -> nowMs - row.lastMs > WAIT_KEPT_MS);
    }
}
