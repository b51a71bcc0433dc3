package io.highwater.itests.lifecycle;

import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The records that a consumer with {@code read_committed} has read of one partition.
 *
 * @param start log start offset
 * @param end last stable offset, exclusive
 * @param position up to where it has read, exclusive
 * @param records all records, in order
 */
record ReadLog(long start, long end, long position, List<ConsumerRecord<String, byte[]>> records) {}
