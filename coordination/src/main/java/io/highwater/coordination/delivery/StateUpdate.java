package io.highwater.coordination.delivery;

import java.util.List;

/**
 * The state for the share coordinator. It merges updates by the higher delivery count, then the higher state,
 * so one that comes late or twice does no harm.
 *
 * @param version for {@link InFlightRecords#onStored}
 * @param startOffset all below is finished
 * @param finishedCount finished offsets above the start offset, which do not count as lag
 */
public record StateUpdate(long version, long startOffset, int finishedCount, List<StateBatch> batches) {}
