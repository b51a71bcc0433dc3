package io.highwater.cli.copy;

import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;

/**
 * How far earlier runs of a copy are.
 *
 * @param times the range of the last one
 * @param next all records below these offsets of the source are written
 */
record CopyPosition(TimeRange times, boolean isFinished, Map<TopicIdPartition, Long> next) {}
