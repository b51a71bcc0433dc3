package io.highwater.broker.metrics;

import java.util.List;

/**
 * The state of one group of this coordinator.
 *
 * @param id the group
 * @param members the number of its members; -1 if unknown
 * @param offsets its committed offsets
 * @param isWhole false if some of them could not be read
 */
public record GroupSample(String id, int members, List<Offset> offsets, boolean isWhole) {
    /**
     * One committed offset.
     *
     * @param topic the topic's name
     * @param partition the partition within it
     * @param committed the next offset that the group will read
     * @param lagRecords the number of committed records from there on; -1 if unknown
     * @param lagMs the age of the first of these records; 0 if there is none, -1 if unknown
     */
    public record Offset(String topic, int partition, long committed, long lagRecords, long lagMs) {}
}
