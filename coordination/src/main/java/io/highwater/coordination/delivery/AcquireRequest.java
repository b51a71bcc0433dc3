package io.highwater.coordination.delivery;

/**
 * What a member wants.
 *
 * @param batchSize acquired offsets are listed in pieces of about this many
 * @param wholeBatches whether to finish a batch of the log even if that exceeds {@code maxRecords}
 */
public record AcquireRequest(String member, int maxRecords, int batchSize, boolean wholeBatches) {}
