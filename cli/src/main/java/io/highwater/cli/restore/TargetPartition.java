package io.highwater.cli.restore;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.function.LongPredicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Writes each batch of a partition once. Kafka forgets a producer whose timestamps are old, and then takes any batch
 * from it. So a batch is sent only if the leader's log ends where it belongs. For one thread.
 */
final class TargetPartition {
    private final TopicPartition name;
    private final PartitionLeader leader;
    private final Retries retries;

    /** At first, because a killed run may have left one, and after each failure. */
    private boolean mayHaveOpenWrite = true;

    /** As {@link ClusterRetries#call}. */
    interface Retries {
        long call(String what, ClusterRetries.Attempt<Long> attempt) throws IOException, InterruptedException;
    }

    TargetPartition(TopicPartition name, PartitionLeader leader, Retries retries) {
        this.name = name;
        this.leader = leader;
        this.retries = retries;
    }

    /** How many records earlier runs have written, once they are committed. Fails if it has or had any other. */
    long restoredCount(LongPredicate isOwnProducer) throws IOException, InterruptedException {
        return call("restore into " + name, () -> {
            long end = logEnd();
            if (end == 0) {
                return end;
            }
            RecordBatch last = leader.logStart() > 0 ? null : leader.committedBatchAt(end - 1);
            if (last != null && isOwnProducer.test(last.producerId()) && isInPlace(last)) {
                return end;
            }
            boolean isOtherRestore = last != null
                    && RestoreProducer.isRestore(last.producerId())
                    && !isOwnProducer.test(last.producerId());
            throw new KafkaException("it has or had other records. " + TargetTopic.ALTERNATIVES
                    + (isOtherRestore
                            ? ". To go on with the restore that wrote them, repeat its backup id and options"
                            : ""));
        });
    }

    /** Appends one batch, unless it is there already. Its first record must get this offset. */
    void write(MemoryRecords records, long offset) throws IOException, InterruptedException {
        long producerId = records.firstBatch().producerId();
        long next = offset + records.firstBatch().nextOffset();
        call("write to " + name, () -> {
            long end = atLeast(offset, logEnd());
            if (end == offset) {
                leader.checkSettings();
                if (leader.produce(records) == offset) {
                    return next;
                }
                throw misplaced(leader.committedBatchAt(offset), producerId);
            }
            RecordBatch found = leader.committedBatchAt(Math.min(end, next) - 1);
            if (found.producerId() != producerId || !isInPlace(found)) {
                throw misplaced(leader.committedBatchAt(offset), producerId);
            }
            if (end < next) {
                throw new IOException("another run of this restore has written a part of the batch at " + offset);
            }
            return next;
        });
    }

    /** Fails if some of the {@code count} records are gone, or a write that was held up on its way has arrived after them. */
    void checkNoneIsRepeated(long count, long producerId) throws IOException, InterruptedException {
        call("restore into " + name, () -> {
            RecordBatch behind = atLeast(count, leader.logEnd()) > count ? leader.committedBatchAt(count) : null;
            if (behind != null && behind.producerId() == producerId) {
                throw misplaced(behind, producerId);
            }
            return count;
        });
    }

    private static long atLeast(long written, long end) throws IOException {
        if (end < written) {
            throw new IOException("it has lost records: its log ends at " + end + " in place of " + written);
        }
        return end;
    }

    private long logEnd() throws IOException, ExecutionException, InterruptedException {
        if (mayHaveOpenWrite) {
            leader.awaitAppends();
            mayHaveOpenWrite = false;
        }
        return leader.logEnd();
    }

    private long call(String what, ClusterRetries.Attempt<Long> attempt) throws IOException, InterruptedException {
        return retries.call(what, () -> {
            try {
                return attempt.run();
            } catch (IOException | ExecutionException | KafkaException e) {
                mayHaveOpenWrite = true;
                leader.forget();
                throw e;
            }
        });
    }

    private static boolean isInPlace(RecordBatch batch) {
        return batch.baseSequence() == RestoreProducer.sequenceOf(batch.baseOffset());
    }

    private static KafkaException misplaced(RecordBatch found, long producerId) {
        return new KafkaException((found.producerId() == producerId
                        ? "its leader has forgotten the producer, and has taken a delayed request or that of a second"
                                + " run, so it has a batch twice near offset " + found.baseOffset() + ". "
                        : "offset " + found.baseOffset()
                                + " has another record, so another client writes to the topic. ")
                + TargetTopic.ALTERNATIVES);
    }
}
