package io.highwater.tiering.metadata;

import java.io.IOException;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** The broker's way to {@link #NAME}. Calls wait for the network, for a bounded time. Any thread. */
public interface MetadataTopic {
    /** As in Kafka. */
    String NAME = "__remote_log_metadata";

    /** The topic as this broker knows it. {@code led} are the partitions that it leads. */
    record Description(Uuid id, int partitions, Set<Integer> led) {}

    /** Committed records; the last batch may be cut. */
    record Read(MemoryRecords records, long highWatermark) {}

    /** Null if there is no such topic. Does not wait. */
    @Nullable
    Description describe();

    /** Asks the controller for the topic. */
    void create() throws IOException;

    /** Corrects settings with which the existing topic could lose records. For one thread. */
    void mendSettings();

    /** Writes with {@code acks=all}, and returns the offset of the record. After a failure it may be written or not. */
    long append(int partition, byte[] value) throws IOException;

    /** Null if the partition has no such offset. */
    @Nullable
    Read read(int partition, long offset) throws IOException;

    /** As ListOffsets: -2 asks for the log start; the result is -1 if no record is that new. */
    long offsetFor(int partition, long timestampMs) throws IOException;

    /** Raises the log start. */
    void deleteBefore(int partition, long offset) throws IOException;
}
