package io.highwater.console.records;

import io.highwater.broker.peer.FetchedBatch;
import io.highwater.storage.validation.RecordPreview;
import org.jspecify.annotations.Nullable;

/** A record that matches. Its outcome is null if it is not of a transaction. */
record FoundRecord(int partition, RecordPreview preview, FetchedBatch.@Nullable Outcome outcome) {}
