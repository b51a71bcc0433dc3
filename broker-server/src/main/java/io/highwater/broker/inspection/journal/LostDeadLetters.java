package io.highwater.broker.inspection.journal;

import io.highwater.text.Phrases;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Counts the records that share groups have archived without their dead letters. It keeps the newest {@link #CAPACITY}
 * rows, each until {@link #KEPT_MS} after its last loss. Any thread.
 */
public final class LostDeadLetters {
    /** As long as the alert {@code DeadLettersLost} fires. */
    static final long KEPT_MS = 3_600_000;

    static final int CAPACITY = 256;

    private final LongSupplier monotonicMs;

    /** The oldest first. */
    private final Map<Key, Row> rows = new LinkedHashMap<>();

    /**
     * What one group has lost of one topic. Long text is cut.
     *
     * @param reason of the last loss: a clause in which "it" is the dead-letter topic, or the message of an error
     */
    public record Loss(
            String group, String topic, String deadLetterTopic, long records, long lastAgoMs, String reason) {}

    private record Key(String group, String topic, String deadLetterTopic) {}

    private record Row(long records, long lastMs, String reason) {}

    LostDeadLetters(LongSupplier monotonicMs) {
        this.monotonicMs = monotonicMs;
    }

    public synchronized void onLost(String group, String topic, String deadLetterTopic, long records, String reason) {
        removeEnded();
        Key key = new Key(Phrases.cut(group), topic, Phrases.cut(deadLetterTopic));
        Row before = rows.remove(key);
        rows.put(
                key,
                new Row(records + (before == null ? 0 : before.records), monotonicMs.getAsLong(), Phrases.cut(reason)));
        if (rows.size() > CAPACITY) {
            rows.remove(rows.keySet().iterator().next());
        }
    }

    public synchronized List<Loss> recent() {
        removeEnded();
        long nowMs = monotonicMs.getAsLong();
        return rows.entrySet().stream()
                .map(each -> loss(each.getKey(), each.getValue(), nowMs))
                .toList();
    }

    private static Loss loss(Key key, Row row, long nowMs) {
        return new Loss(key.group, key.topic, key.deadLetterTopic, row.records, nowMs - row.lastMs, row.reason);
    }

    private void removeEnded() {
        long nowMs = monotonicMs.getAsLong();
        rows.values().removeIf(row -> nowMs - row.lastMs > KEPT_MS);
    }
}
