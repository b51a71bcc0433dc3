package io.highwater.tiering.read;

import io.highwater.storage.segment.AbortedTxn;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read from the store.
 *
 * @param batches whole ones
 * @param aborted the transactions to skip; null unless they were asked for
 * @param onTaken to be told, at most once and before the release, how many of the first bytes the reader has got; 0 if it
 *     wants none, now or later
 * @param release to be called when the batches are needed no more; their memory is then used again
 */
public record RemoteRecords(
        ByteBuffer batches, @Nullable List<AbortedTxn> aborted, IntConsumer onTaken, Runnable release) {}
