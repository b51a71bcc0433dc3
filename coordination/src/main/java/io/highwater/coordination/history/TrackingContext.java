package io.highwater.coordination.history;

import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/**
 * What all tracked groups share.
 *
 * @param partitionCounts of a topic now; 0 if it does not exist
 */
record TrackingContext(
        GroupEventLog events, ToIntFunction<String> partitionCounts, LongSupplier monotonicMs, LongSupplier wallMs) {}
