package io.highwater.broker.replicas.recovery;

import io.highwater.broker.partition.Partition;
import io.highwater.storage.log.LogTiering;
import io.highwater.storage.repair.RepairAbortedException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The remote segments of a tiered partition, as one more source of a repair. For one attempt. */
final class StoreLog implements PeerLog {
    /** In place of a broker's id. */
    static final int ID = -1;

    private static final Logger LOG = LoggerFactory.getLogger(StoreLog.class);
    /** A log that is being closed waits at most so long for its repair. */
    private static final long LOOK_EVERY_MS = 100;
    /** A download goes on after that, and the next attempt finds it in the cache. */
    private static final int MAX_LOOKS = 100;

    private final Partition partition;
    private boolean isSilent;

    StoreLog(Partition partition) {
        this.partition = partition;
    }

    @Override
    public int brokerId() {
        return ID;
    }

    @Override
    public String name() {
        return "the remote store";
    }

    /** So no loss is accepted while it is silent: it may have the records. */
    @Override
    public boolean wasActive() {
        return true;
    }

    @Override
    public Read read(long offset, int maxBytes) throws RepairAbortedException {
        Read read = readOnce(offset, maxBytes);
        while (!read.batches().isEmpty() && isGap(read.batches().get(0))) {
            read = readOnce(read.batches().get(0).nextOffset(), maxBytes);
        }
        return read;
    }

    /** A batch without records or producer only takes readers past a gap. */
    private static boolean isGap(RecordBatch batch) {
        return Objects.equals(batch.countOrNull(), 0) && !batch.hasProducerId();
    }

    private Read readOnce(long offset, int maxBytes) throws RepairAbortedException {
        long end = partition.log().tiering().copiedEndOffset();
        if (isSilent || end == LogTiering.UNKNOWN) {
            return Read.refused(Errors.NETWORK_EXCEPTION);
        }
        if (offset >= end) {
            return Read.refused(Errors.OFFSET_OUT_OF_RANGE);
        }
        try {
            MemoryRecords records = await(() -> partition.remote().copy(offset, maxBytes, end));
            isSilent = records == null;
            return records == null ? Read.refused(Errors.NETWORK_EXCEPTION) : Read.of(-1, end, records);
        } catch (ExecutionException e) {
            LOG.debug("[{}] The store does not give offset {}", partition.topicPartition(), offset, e);
            isSilent = !(e.getCause() instanceof CorruptRecordException);
            return Read.refused(isSilent ? Errors.NETWORK_EXCEPTION : Errors.CORRUPT_MESSAGE);
        }
    }

    /** Asks again while the quota or the queue of reads puts it off. Null if that takes too long. */
    private @Nullable MemoryRecords await(Supplier<CompletableFuture<Optional<MemoryRecords>>> read)
            throws RepairAbortedException, ExecutionException {
        CompletableFuture<Optional<MemoryRecords>> copy = read.get();
        for (int look = 0; look < MAX_LOOKS; look++) {
            partition.cleaning().repairing().checkNotEnding();
            try {
                Optional<MemoryRecords> records = copy.get(LOOK_EVERY_MS, TimeUnit.MILLISECONDS);
                if (records.isPresent()) {
                    return records.get();
                }
                Thread.sleep(LOOK_EVERY_MS); // nothing tells when the quota has room again
                copy = read.get();
            } catch (TimeoutException e) {
                LOG.trace("The store has not answered yet");
            } catch (InterruptedException e) {
                return null;
            }
        }
        return null;
    }
}
