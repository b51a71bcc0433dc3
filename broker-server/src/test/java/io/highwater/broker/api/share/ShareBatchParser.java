package io.highwater.broker.api.share;

import io.highwater.broker.fuzz.Parser;
import io.highwater.broker.fuzz.SampleBatches;
import io.highwater.storage.segment.AbortedTxn;
import java.nio.ByteBuffer;
import java.util.List;

/** For fuzzing: the batches that are read for a share group. */
public final class ShareBatchParser {
    private ShareBatchParser() {}

    public static Parser of() {
        return Parser.of("SliceBatches", SampleBatches.segments(), input -> {
            SliceBatches batches = new SliceBatches(
                    ByteBuffer.wrap(SampleBatches.mended(input)), 1000, List.of(new AbortedTxn(7, 2, 6, 7)));
            int end = 0;
            while (batches.next()) {
                end = batches.endOfBatch(batches.lastOffset());
            }
            return end > 0;
        });
    }
}
