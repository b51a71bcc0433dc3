package io.highwater.tiering.read;

import io.highwater.storage.segment.AbortedTxn;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read from the store.
 *
 * @param batches whole ones
 * @param aborted the transactions to skip; null unless they were asked for
 * @param release to be called when the batches are needed no more; their memory is then used again
 */
public record RemoteRecords(ByteBuffer batches, @Nullable List<AbortedTxn> aborted, Runnable release) {}
