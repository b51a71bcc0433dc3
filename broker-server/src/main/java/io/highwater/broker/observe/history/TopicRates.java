package io.highwater.broker.observe.history;

import io.highwater.broker.observe.history.BrokerHistory.Rates;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** The traffic of the busiest topics in one sample, in 20 bytes for each. Immutable. */
final class TopicRates {
    private final long[] keys;
    private final float[] values;
    private final boolean isCut;

    /** @param active all topics that had traffic */
    TopicRates(Map<Uuid, Rates> active) {
        List<Map.Entry<Uuid, Rates>> topics = new ArrayList<>(active.entrySet());
        isCut = topics.size() > History.MAX_TOPICS;
        if (isCut) {
            topics.sort(Comparator.comparingDouble(
                    each -> -each.getValue().bytesIn() - each.getValue().bytesOut()));
        }
        keys = new long[Math.min(topics.size(), History.MAX_TOPICS)];
        values = new float[3 * keys.length];
        for (int i = 0; i < keys.length; i++) {
            Rates rates = topics.get(i).getValue();
            keys[i] = keyOf(topics.get(i).getKey());
            values[3 * i] = rates.recordsIn();
            values[3 * i + 1] = rates.bytesIn();
            values[3 * i + 2] = rates.bytesOut();
        }
    }

    /** Null if it may have been left out. */
    @Nullable
    Rates of(Uuid topicId) {
        long key = keyOf(topicId);
        for (int i = 0; i < keys.length; i++) {
            if (keys[i] == key) {
                return new Rates(values[3 * i], values[3 * i + 1], values[3 * i + 2]);
            }
        }
        return isCut ? null : Rates.ZERO;
    }

    private static long keyOf(Uuid topicId) {
        return topicId.getMostSignificantBits() ^ topicId.getLeastSignificantBits();
    }
}
