package io.highwater.storage.log;

import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.producer.SnapshotCheck;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The state of a log at the end of a remote segment. A follower continues there without fetching what is before it.
 *
 * @param logStartOffset of the leader
 * @param offset the end of the segment (exclusive)
 * @param epochs the leader epochs until there
 * @param producerSnapshot the content of a snapshot file at that offset
 */
public record RemoteEnd(long logStartOffset, long offset, List<LeaderEpoch> epochs, ByteBuffer producerSnapshot) {
    /** @throws IllegalArgumentException if the snapshot is damaged, or the offsets do not fit */
    public RemoteEnd {
        if (offset <= logStartOffset || epochs.isEmpty()) {
            throw new IllegalArgumentException("a log from offset " + logStartOffset + " with the epochs " + epochs
                    + " cannot go on at " + offset);
        }
        if (!SnapshotCheck.isWhole(producerSnapshot)) {
            throw new IllegalArgumentException("the producer snapshot at offset " + offset + " is damaged");
        }
    }
}
