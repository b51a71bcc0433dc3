package io.highwater.broker.coordinator;

import io.highwater.broker.coordinator.txn.TransactionLevel;
import io.highwater.broker.coordinator.txn.TransactionVerifier;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.partition.AppendOutcome;
import io.highwater.broker.partition.HighWatermarkListener;
import io.highwater.broker.partition.LeaderCommits;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleView;
import io.highwater.broker.replicas.PartitionLookup;
import io.highwater.broker.replicas.Partitions;
import io.highwater.coordination.runtime.StateTopic;
import io.highwater.storage.codec.Codecs;
import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.producer.VerificationGuards;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** The replicas of a coordinator's state topic on this broker. Any thread. */
public final class LocalStateTopic implements StateTopic {
    private static final int DELETE_TIMEOUT_MS = 30_000;

    private final Partitions partitions;
    private final String topic;
    private final TransactionVerifier transactions;
    private final Map<Integer, CommitSubscription> subscriptions = new ConcurrentHashMap<>();

    /**
     * Of the topic with that name.
     *
     * @param transactions asked before records of a transaction are written
     */
    public LocalStateTopic(Partitions partitions, String topic, TransactionVerifier transactions) {
        this.partitions = partitions;
        this.topic = topic;
        this.transactions = transactions;
    }

    @Override
    public long append(int partition, int leaderEpoch, MemoryRecords batch, long guard, short transactionVersion) {
        AppendOutcome outcome = led(partition, leaderEpoch)
                .leaderSide()
                .appendAsCoordinator(batch, new AppendOrigin(false, guard, transactionVersion), leaderEpoch);
        if (outcome.error() != Errors.NONE) {
            throw outcome.error().exception(outcome.errorMessage());
        }
        return outcome.nextOffset();
    }

    @Override
    public long writeBufferBytes() {
        return HeapBound.WRITE_BUFFERS.bytes();
    }

    @Override
    public boolean takesWrites(int partition) {
        Partition hosted = lookup(partition).partition();
        return hosted != null && hosted.leaderSide().takesWrites();
    }

    @Override
    public CompletableFuture<Long> verifyTransaction(
            int partition, String transactionalId, long producerId, short producerEpoch, int apiVersion) {
        Partition hosted;
        try {
            hosted = hosted(partition);
        } catch (ApiException e) {
            return CompletableFuture.failedFuture(e);
        }
        TransactionLevel level = TransactionLevel.ofOffsetCommit(apiVersion);
        long guard = hosted.producers().beginVerification(producerId, producerEpoch, 0, level.adds());
        if (guard == VerificationGuards.NONE) {
            return CompletableFuture.completedFuture(guard);
        }
        TopicPartition asked = hosted.topicPartition();
        return transactions
                .ask(transactionalId, producerId, producerEpoch, List.of(asked), level.adds())
                .map(errors -> {
                    Errors error = level.errorOf(asked, errors);
                    if (error != Errors.NONE) {
                        hosted.producers().endVerification(producerId, guard);
                        throw error.exception();
                    }
                    return guard;
                })
                .toCompletionStage()
                .toCompletableFuture();
    }

    @Override
    public MemoryRecords read(int partition, int leaderEpoch, long offset, int maxBytes) {
        MemoryRecords records = led(partition, leaderEpoch).reads().readToLoad(offset, maxBytes);
        records.batches().forEach(Codecs::requireForRecords);
        return records;
    }

    @Override
    public Extent extent(int partition, int leaderEpoch) {
        Partition led = led(partition, leaderEpoch);
        // The end is read last, because it may increase meanwhile, and the others must not be above it.
        long logStartOffset = led.logStartOffset();
        long highWatermark = led.highWatermark();
        Extent extent = new Extent(logStartOffset, highWatermark, led.logEndOffset());
        led(partition, leaderEpoch); // or these are the offsets of a follower
        return extent;
    }

    @Override
    public int maxBatchBytes(int partition) {
        return hosted(partition).log().settings().messages().maxBytes();
    }

    @Override
    public CompletableFuture<Void> deleteRecords(int partition, int leaderEpoch, long beforeOffset) {
        return Future.succeededFuture()
                .compose(now -> led(partition, leaderEpoch).leaderSide().deleteRecords(beforeOffset, DELETE_TIMEOUT_MS))
                .<Void>compose(outcome -> outcome.error() == Errors.NONE
                        ? Future.succeededFuture()
                        : Future.failedFuture(outcome.error().exception()))
                .toCompletionStage()
                .toCompletableFuture();
    }

    @Override
    public void listen(int partition, int leaderEpoch, StateTopic.CommitListener listener) {
        Partition hosted = lookup(partition).partition();
        LeaderCommits commits = hosted == null ? null : hosted.commitsSince(leaderEpoch);
        if (commits == null) {
            return; // the resignation fails the coordinator's writes
        }
        CommitSubscription subscription = new CommitSubscription(partition, commits, listener);
        CommitSubscription former = subscriptions.put(partition, subscription);
        if (former != null) {
            former.end();
        }
        commits.addListener(subscription);
    }

    @Override
    public void unlisten(int partition, StateTopic.CommitListener listener) {
        subscriptions.computeIfPresent(partition, (number, subscription) -> {
            if (subscription.listener != listener) {
                return subscription;
            }
            subscription.end();
            return null;
        });
    }

    private PartitionLookup lookup(int partition) {
        return partitions.lookup(topic, partition);
    }

    private Partition hosted(int partition) {
        PartitionLookup lookup = lookup(partition);
        Partition hosted = lookup.partition();
        if (hosted == null) {
            throw lookup.error().exception();
        }
        return hosted;
    }

    private Partition led(int partition, int leaderEpoch) {
        Partition hosted = hosted(partition);
        RoleView role = hosted.role();
        if (!role.leading() || role.leaderEpoch() != leaderEpoch) {
            throw new NotLeaderOrFollowerException(hosted.topicPartition() + " is not led here in epoch " + leaderEpoch
                    + ", now " + role.leaderEpoch());
        }
        return hosted;
    }

    /** Passes the high watermark of one partition to a coordinator. */
    private record CommitSubscription(int partition, LeaderCommits commits, StateTopic.CommitListener listener)
            implements HighWatermarkListener {
        void end() {
            commits.removeListener(this);
        }

        @Override
        public void onHighWatermark(long highWatermark) {
            listener.onCommitted(partition, highWatermark);
        }
    }
}
