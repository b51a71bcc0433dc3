package io.highwater.broker.interleaving.judge;

import io.highwater.broker.interleaving.schedule.Accesses;
import io.highwater.broker.peer.FetchedBatch;
import io.highwater.wire.frame.LeasedRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * One partition of a fetch response after it has crossed the network, and the judges of its readers.
 *
 * @param batches up to the first that is corrupt
 */
public record Fetched(long offset, PartitionData data, List<RecordBatch> batches, boolean isCorrupt) {
    /** Reads the bytes only now, as a socket does, and returns their lease. */
    public static Fetched receive(long offset, PartitionData data) {
        ByteBuffer bytes =
                ByteBuffer.allocate(data.records() == null ? 0 : data.records().sizeInBytes());
        if (data.records() instanceof LeasedRecords leased) {
            Accesses.file(leased, "", false, "socket");
            bytes.put(leased.view()).flip();
            leased.release();
        }
        data.setRecords(MemoryRecords.readableRecords(bytes.duplicate()));
        List<RecordBatch> batches = new ArrayList<>();
        try {
            for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
                batch.ensureValid();
                batches.add(batch);
            }
        } catch (KafkaException corrupt) {
            return new Fetched(offset, data, batches, true);
        }
        return new Fetched(offset, data, batches, false);
    }

    public Errors error() {
        return Errors.forCode(data.errorCode());
    }

    public long nextOffset() {
        return batches.isEmpty() ? offset : batches.get(batches.size() - 1).nextOffset();
    }

    public void judgeAsConsumer(Truth truth, IsolationLevel isolation) {
        judge("a consumer", truth, truth.lostFrom < Long.MAX_VALUE);
        truth.checkCommitted("a consumer", SeenRecord.of(batches));
        boolean filters = isolation == IsolationLevel.READ_COMMITTED;
        long bound = filters ? data.lastStableOffset() : data.highWatermark();
        Faults.check(
                batches.isEmpty() || nextOffset() <= bound,
                "a response has records up to " + nextOffset() + ", beyond its bound of " + bound);
        if (filters && !isCorrupt) {
            List<SeenRecord> found = SeenRecord.of(FetchedBatch.of(data, Long.MAX_VALUE, Long.MAX_VALUE).stream()
                    .filter(batch -> batch.outcome() != FetchedBatch.Outcome.ABORTED)
                    .<RecordBatch>map(batch ->
                            MemoryRecords.readableRecords(batch.bytes()).firstBatch())
                    .toList());
            Truth.checkNotAborted("the record search", found);
            truth.checkComplete("the record search", found, offset, nextOffset());
        }
        if (filters) {
            for (AbortFilter client : AbortFilter.values()) {
                List<SeenRecord> seen = SeenRecord.of(
                        client.visible(batches, Objects.requireNonNullElse(data.abortedTransactions(), List.of())));
                Truth.checkNotAborted("a read_committed consumer", seen);
                truth.checkComplete("a consumer with " + client, seen, offset, nextOffset());
            }
        }
    }

    /** A follower drops a corrupt response, and the batches of epochs beyond the one in which it has asked. */
    public void judgeAsFollower(Truth truth, int leaderEpoch) {
        judge("a follower", truth, truth.mayRefuse);
        boolean hasForeign = batches.stream()
                .map(RecordBatch::partitionLeaderEpoch)
                .anyMatch(epoch -> epoch <= leaderEpoch && !Truth.isOwn(epoch));
        Faults.check(isCorrupt || !hasForeign, "a follower gets records that the leader of its epoch never had");
    }

    /** @param mayBeCut whether a truncation may have overwritten the bytes with zeros */
    private void judge(String reader, Truth truth, boolean mayBeCut) {
        truth.checkError(reader, error(), offset);
        Faults.check(!isCorrupt || mayBeCut || truth.isDamaged, reader + " gets corrupt records");
        Faults.check(
                data.lastStableOffset() <= data.highWatermark(),
                "the last stable offset " + data.lastStableOffset() + " is beyond the high watermark "
                        + data.highWatermark());
        truth.checkComplete(reader, SeenRecord.of(batches), offset, nextOffset());
    }
}
