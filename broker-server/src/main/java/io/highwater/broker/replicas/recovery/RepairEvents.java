package io.highwater.broker.replicas.recovery;

import io.highwater.broker.metrics.RepairMetrics;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionEvents;
import io.highwater.storage.repair.Hole;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Reports what repairs do, and counts it. Any thread. */
public final class RepairEvents {

    private final PartitionEvents events;
    private final LongAdder segments = new LongAdder();
    private final LongAdder givenUp = new LongAdder();
    private final Map<Partition, Long> lostOffsets = new ConcurrentHashMap<>();

    public RepairEvents(PartitionEvents events) {
        this.events = events;
    }

    void onRewritten(Partition partition, long baseOffset, PeerCopies copies) {
        segments.increment();
        givenUp.add(offsetsIn(copies.givenUp()));
        String text = "Repaired segment " + baseOffset
                + (copies.sources().isEmpty()
                        ? " from its own records"
                        : ": offsets " + copies.filled() + " from " + inWords(copies.sources()))
                + (copies.usedAside() ? " and from files that were kept aside" : "")
                + (copies.givenUp().isEmpty()
                        ? ""
                        : "; the loss of offsets " + copies.givenUp() + " was accepted, and readers skip them");
        if (!copies.skipped().isEmpty()) {
            events.onUnrepaired(
                    partition.topicPartition(),
                    "Offsets " + copies.skipped()
                            + " were not flushed before a crash, and no replica has them. Readers skip them",
                    true);
        }
        events.onRepaired(partition.topicPartition(), text);
    }

    void onStartedLater(Partition partition, Hole lost) {
        events.onUnrepaired(
                partition.topicPartition(),
                "The files of the oldest segments are missing, and no replica has offsets " + lost
                        + ". The log now starts at offset " + lost.endOffset(),
                true);
    }

    void onUnrepaired(Partition partition, String text, List<Hole> lost) {
        lostOffsets.put(partition, offsetsIn(lost));
        events.onUnrepaired(partition.topicPartition(), text, !lost.isEmpty());
    }

    void onEnded(Partition partition) {
        lostOffsets.remove(partition);
    }
    /** The counts as series. */
    public RepairMetrics metrics() {
        return new RepairMetrics(
                segments::sum,
                givenUp::sum,
                () -> lostOffsets.values().stream().mapToLong(Long::longValue).sum());
    }

    private static String inWords(Set<Integer> sources) {
        List<Integer> brokers = sources.stream().filter(id -> id != StoreLog.ID).toList();
        if (brokers.isEmpty()) {
            return "the remote store";
        }
        return "brokers " + brokers + (sources.contains(StoreLog.ID) ? " and the remote store" : "");
    }

    private static long offsetsIn(List<Hole> holes) {
        return holes.stream()
                .mapToLong(hole -> hole.endOffset() - hole.firstOffset())
                .sum();
    }
}
