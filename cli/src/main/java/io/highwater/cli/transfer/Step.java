package io.highwater.cli.transfer;

import java.util.List;
import java.util.Map;

/** Batches that are written together. */
public record Step(Map<Lane, List<NewBatch>> batches) {
    /** About so many bytes are read for one step. They bound the memory. */
    public static final int MAX_BYTES = 8 << 20;

    public long records() {
        return batches.values().stream()
                .flatMap(List::stream)
                .mapToLong(NewBatch::count)
                .sum();
    }
}
