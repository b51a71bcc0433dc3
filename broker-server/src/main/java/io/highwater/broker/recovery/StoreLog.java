package io.highwater.broker.recovery;

import io.highwater.broker.partition.Partition;
import io.highwater.storage.log.LogTiering;
import io.highwater.storage.repair.RepairAbortedException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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

    @Override
    public Read read(long offset, int maxBytes) throws RepairAbortedException {
        long end = partition.log().tiering().copiedEndOffset();
        if (isSilent || end == LogTiering.UNKNOWN) {
            return Read.refused(Errors.NETWORK_EXCEPTION);
        }
        if (offset >= end) {
            return Read.refused(Errors.OFFSET_OUT_OF_RANGE);
        }
        try {
            MemoryRecords records = await(partition.remote().copy(offset, maxBytes, end));
            isSilent = records == null;
            return records == null ? Read.refused(Errors.NETWORK_EXCEPTION) : withRecords(Read.of(-1, end, records));
        } catch (ExecutionException e) {
            LOG.debug("[{}] The store does not give offset {}", partition.topicPartition(), offset, e);
            isSilent = !(e.getCause() instanceof CorruptRecordException);
            return Read.refused(isSilent ? Errors.NETWORK_EXCEPTION : Errors.CORRUPT_MESSAGE);
        }
    }

    /** A batch without records or producer only takes readers past a gap. */
    private static Read withRecords(Read read) {
        RecordBatch first = read.batches().isEmpty() ? null : read.batches().get(0);
        boolean isGap = first != null && Objects.equals(first.countOrNull(), 0) && !first.hasProducerId();
        return first != null && isGap ? Read.refused(Errors.CORRUPT_MESSAGE, first.nextOffset()) : read;
    }

    private @Nullable MemoryRecords await(CompletableFuture<Optional<MemoryRecords>> copy)
            throws RepairAbortedException, ExecutionException {
        for (int look = 0; look < MAX_LOOKS; look++) {
            partition.cleaning().repairing().checkNotEnding();
            try {
                return copy.get(LOOK_EVERY_MS, TimeUnit.MILLISECONDS).orElse(null);
            } catch (TimeoutException e) {
                LOG.trace("The store has not answered yet");
            } catch (InterruptedException e) {
                return null;
            }
        }
        return null;
    }
}
