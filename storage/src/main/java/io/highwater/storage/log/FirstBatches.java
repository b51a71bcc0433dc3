package io.highwater.storage.log;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a producer's later batch from overtaking its first one in a new partition, which has refused that one a moment
 * ago. The first would then be out of order, and lost. Kafka accepts any sequence of an unknown producer.
 *
 * <p>If the topic was created again, the sequence 0 never comes. So after some seconds the lowest sequence that was
 * refused is accepted, and later any. Under the partition's lock. Hot.
 */
final class FirstBatches {
    static final long WAIT_FOR_FIRST_MS = 3_000;
    static final long WAIT_FOR_LOWEST_MS = 10_000;

    /** Further producers are not held back. */
    private static final int MAX_PRODUCERS = 16;

    private record Refused(int lowestSequence, long sinceMs) {
        /** The wall clock may be set back. */
        long ageMs(long nowMs) {
            return Math.abs(nowMs - sinceMs);
        }
    }

    /** By producer id; null in almost all logs. */
    private @Nullable Map<Long, Refused> refused;

    /** Whether the producer has to send this batch again, which its state would accept. */
    boolean refuses(long producerId, int sequence, boolean isLogNew, long nowMs) {
        Map<Long, Refused> known = refused;
        Refused before = known == null ? null : known.remove(producerId);
        if (sequence == 0 || (before == null && !isLogNew)) {
            return false;
        }
        Refused now = before == null
                ? new Refused(sequence, nowMs)
                : new Refused(Math.min(sequence, before.lowestSequence), before.sinceMs);
        if (now.ageMs(nowMs) >= (sequence == now.lowestSequence ? WAIT_FOR_FIRST_MS : WAIT_FOR_LOWEST_MS)) {
            return false;
        }
        if (known == null) {
            known = new HashMap<>();
            refused = known;
        }
        return known.size() < MAX_PRODUCERS && known.put(producerId, now) == null;
    }
}
