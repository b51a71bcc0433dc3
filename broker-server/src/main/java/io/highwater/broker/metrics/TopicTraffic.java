package io.highwater.broker.metrics;

import io.highwater.broker.inspection.NodeFacts;
import java.util.concurrent.atomic.LongAdder;

/** The counters of one topic. Partitions keep theirs, so that no request has to look it up. Hot; any thread. */
public final class TopicTraffic {
    final LongAdder bytesIn = new LongAdder();
    final LongAdder bytesOut = new LongAdder();
    final LongAdder messagesIn = new LongAdder();
    final LongAdder bytesRejected = new LongAdder();
    final LongAdder produceRequests = new LongAdder();
    final LongAdder failedProduceRequests = new LongAdder();
    final LongAdder fetchRequests = new LongAdder();
    final LongAdder failedFetchRequests = new LongAdder();
    final LongAdder shareFetchRequests = new LongAdder();
    final LongAdder failedShareFetchRequests = new LongAdder();
    final LongAdder shareAcknowledgements = new LongAdder();
    final LongAdder failedShareAcknowledgements = new LongAdder();
    final LongAdder damaged = new LongAdder();
    final LongAdder malformed = new LongAdder();
    final LongAdder keyless = new LongAdder();

    /** What {@link #takeGrowth} has returned so far. Guarded by the lock in {@link TrafficMetrics}. */
    private Growth taken = Growth.NONE;

    /** By how much the counters have grown. */
    public record Growth(long recordsIn, long bytesIn, long bytesOut) {
        static final Growth NONE = new Growth(0, 0, 0);

        Growth plus(Growth other) {
            return new Growth(recordsIn + other.recordsIn, bytesIn + other.bytesIn, bytesOut + other.bytesOut);
        }

        boolean isNone() {
            return recordsIn == 0 && bytesIn == 0 && bytesOut == 0;
        }
    }

    TopicTraffic() {}

    /** Since the last call. */
    Growth takeGrowth() {
        Growth growth = new Growth(
                messagesIn.sum() - taken.recordsIn, bytesIn.sum() - taken.bytesIn, bytesOut.sum() - taken.bytesOut);
        if (!growth.isNone()) {
            taken = taken.plus(growth);
        }
        return growth;
    }

    /** The counters so far, with these sizes. */
    public NodeFacts.TopicUsage usage(String topic, long bytes, long leaderBytes, long leaderRecords) {
        return new NodeFacts.TopicUsage(
                topic, bytes, leaderBytes, leaderRecords, messagesIn.sum(), bytesIn.sum(), bytesOut.sum());
    }

    /** A client wants to append to a partition. */
    public void produceRequested() {
        produceRequests.increment();
    }

    /** Records were appended to a leader's log, by a client or a coordinator. */
    public void appended(long sizeBytes, long records) {
        bytesIn.add(sizeBytes);
        messagesIn.add(records);
    }

    /** Records were not appended, for any reason without its own counter. */
    public void produceFailed() {
        failedProduceRequests.increment();
    }

    /** Records were not appended because there were too many bytes. */
    public void tooLarge(long sizeBytes) {
        bytesRejected.add(sizeBytes);
    }

    /** Records were not appended because their checksum was wrong. */
    public void damaged() {
        damaged.increment();
    }

    /** Records were not appended because the batch was invalid: offsets, sequence, counts. */
    public void malformed() {
        malformed.increment();
    }

    /** Records were not appended because they have no keys, which a compacted topic needs. */
    public void keyless() {
        keyless.increment();
    }

    /** A consumer has fetched bytes, perhaps none, from one partition. */
    public void fetched(long sizeBytes) {
        fetchRequests.increment();
        bytesOut.add(sizeBytes);
    }

    /** A share consumer has fetched from the topic; {@code failed} if a partition has an error. */
    public void shareFetched(boolean failed) {
        shareFetchRequests.increment();
        failedShareFetchRequests.add(failed ? 1 : 0);
    }

    /** The same for its acknowledgements. */
    public void shareAcknowledged(boolean failed) {
        shareAcknowledgements.increment();
        failedShareAcknowledgements.add(failed ? 1 : 0);
    }

    /** A follower has fetched, which does not count as traffic of the topic. */
    public void replicated() {
        fetchRequests.increment();
    }

    /** A fetch from one partition was refused. */
    public void fetchFailed() {
        fetchRequests.increment();
        failedFetchRequests.increment();
    }
}
