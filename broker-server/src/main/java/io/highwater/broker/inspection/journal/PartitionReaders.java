package io.highwater.broker.inspection.journal;

import java.util.List;

/**
 * The consumers that have fetched a partition from one broker in the last {@code watchedMs}.
 *
 * @param complete false if there were too many to list
 * @param waiting the ids of clients that may be in a long fetch of any partition, because they ask for many bytes
 */
public record PartitionReaders(
        String topic, int partition, long watchedMs, boolean complete, List<Reader> readers, List<String> waiting) {
    /**
     * One connection.
     *
     * @param silentMs the time since its last fetch
     * @param offset of that fetch
     * @param repeatedOffset where it last went back to, after it had got the records there; -1 if it has not lately
     * @param repeats how often it has gone back there
     */
    public record Reader(String clientId, String host, long silentMs, long offset, long repeatedOffset, int repeats) {}
}
