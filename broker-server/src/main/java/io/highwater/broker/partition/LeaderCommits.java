package io.highwater.broker.partition;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * What a replica has committed as leader, from an election until it follows or stops. Its log is not truncated in that
 * time, even if the leader epoch rises. Afterwards the same offsets may hold other records, so the high watermark of a
 * later role never arrives here, however late a listener learns of that role. Any thread.
 */
public final class LeaderCommits {
    /** Before the first election; it includes no epoch. */
    static final LeaderCommits NONE = new LeaderCommits(Integer.MAX_VALUE, 0);

    private final int firstEpoch;
    private final List<HighWatermarkListener> listeners = new CopyOnWriteArrayList<>();
    private volatile long highWatermark;

    LeaderCommits(int firstEpoch, long highWatermark) {
        this.firstEpoch = firstEpoch;
        this.highWatermark = highWatermark;
    }

    /** The listener gets the present high watermark, and each later one. */
    public void addListener(HighWatermarkListener listener) {
        listeners.add(listener);
        listener.onHighWatermark(highWatermark);
    }

    /** A call under way may still arrive. */
    public void removeListener(HighWatermarkListener listener) {
        listeners.remove(listener);
    }

    int firstEpoch() {
        return firstEpoch;
    }

    /** Under the partition's lock, by the leader. */
    void advance(long newHighWatermark) {
        highWatermark = newHighWatermark;
    }

    /** Without the partition's lock. */
    void tellListeners() {
        for (HighWatermarkListener listener : listeners) {
            listener.onHighWatermark(highWatermark);
        }
    }
}
