package io.highwater.broker.metrics;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.TopicPartition;

/**
 * Counts every replica that leaves or joins an ISR, by cause. Kafka's own counters in {@link ReplicaMetrics} have only
 * the changes that a leader requested. Any thread.
 */
public final class IsrChangeMetrics implements SeriesSource {
    private final Map<ChangeCause, LongAdder> counts = new EnumMap<>(ChangeCause.class);

    /** Why this broker last asked for a removal; at most one entry for each of its replicas. */
    private final Map<TopicPartition, ChangeCause> requested = new ConcurrentHashMap<>();

    /** The values of the label {@code reason}. */
    public enum ChangeCause {
        LAGGING("shrink"),
        DISCONNECTED("shrink"),
        FENCED("shrink"),
        SHUTDOWN("shrink"),
        UNREGISTERED("shrink"),
        REASSIGNED("shrink"),
        DIRECTORY_OFFLINE("shrink"),
        /** Together with a change of the leader, and the metadata show no other cause. */
        LEADER_CHANGED("shrink"),
        CAUGHT_UP("expand"),
        /** It became the leader although it was not in the ISR. */
        ELECTED("expand");

        private final String direction;

        ChangeCause(String direction) {
            this.direction = direction;
        }
    }

    /** Starts with nothing counted. */
    public IsrChangeMetrics() {
        for (ChangeCause cause : ChangeCause.values()) {
            counts.put(cause, new LongAdder());
        }
    }

    /** This broker leads the partition, and has asked the controller to remove replicas. */
    public void onRemovalRequested(TopicPartition partition, ChangeCause cause) {
        requested.put(partition, cause);
    }

    /** The metadata show that a replica was removed at the request of this broker. */
    public void onRemovedAsRequested(TopicPartition partition) {
        // Without a request: its broker was fenced and came back between two images.
        onChanged(requested.getOrDefault(partition, ChangeCause.FENCED));
    }

    /** The metadata show that a replica has left or joined. */
    public void onChanged(ChangeCause cause) {
        Objects.requireNonNull(counts.get(cause)).increment();
    }

    /** This broker no longer has the partition. */
    public void forget(TopicPartition partition) {
        requested.remove(partition);
    }

    @Override
    public void writeTo(SeriesWriter out) {
        out.counter("highwater_isr_changes_total", "Replicas that left or joined an ISR, by cause");
        counts.forEach((cause, count) -> out.sample(
                count.sum(),
                "direction",
                cause.direction,
                "reason",
                cause.name().toLowerCase(Locale.ROOT)));
    }
}
