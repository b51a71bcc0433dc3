package io.highwater.broker.replicas;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** How far a start has come with its logs, for the log and for {@code /readyz}, and whether it is to go on. Any thread. */
final class LoadProgress {
    private int logs;
    private int done;
    private int recoveredSegments;
    private volatile boolean isCancelled;

    /** Of the logs that are being recovered now. */
    private final Map<TopicPartition, Integer> segmentsLeft = new HashMap<>();

    void cancel() {
        isCancelled = true;
    }

    boolean isCancelled() {
        return isCancelled;
    }

    synchronized void onFound(int count) {
        logs += count;
    }

    synchronized void onSegment(TopicPartition partition, int recovered, int total) {
        recoveredSegments++;
        segmentsLeft.put(partition, total - recovered);
    }

    /** The log is open, or will not be opened. */
    synchronized void onDone(TopicPartition partition) {
        done++;
        segmentsLeft.remove(partition);
    }

    /** Names no topic, because {@code /readyz} needs no login. */
    synchronized String describe() {
        int left = segmentsLeft.values().stream().mapToInt(Integer::intValue).sum();
        return done + " of " + logs + " logs loaded"
                + (recoveredSegments == 0 ? "" : ", " + recoveredSegments + " segments recovered")
                + (left == 0 ? "" : ", at least " + left + " to go");
    }
}
