package io.highwater.console.records;

import io.highwater.broker.peer.FetchedBatch.Outcome;
import io.highwater.storage.validation.RecordPreview;
import org.jspecify.annotations.Nullable;

/**
 * A record that matches.
 *
 * @param outcome null if it is not of a transaction
 * @param unmarkedEndOffset if the outcome is unknown: its producer has no marker between the record and this offset
 */
record FoundRecord(
        int partition,
        RecordPreview preview,
        Decodings decodings,
        @Nullable Outcome outcome,
        long producerId,
        long unmarkedEndOffset) {
    FoundRecord with(Outcome known) {
        return new FoundRecord(partition, preview, decodings, known, producerId, unmarkedEndOffset);
    }
}
