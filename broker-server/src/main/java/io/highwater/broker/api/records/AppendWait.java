package io.highwater.broker.api.records;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.ProducedBatch;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.PartitionView;
import io.vertx.core.Future;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Parks a write before its first append while this broker is becoming the leader of one of its partitions. Kafka
 * refuses such a write at once, and an idempotent Sarama producer then uses up its retries. A late refusal would be
 * worse: the client sends more batches meanwhile, and they would be stored before the retry.
 *
 * <p>A write without idempotence also waits while one of its leaders
 * {@linkplain io.highwater.replication.WriteWaits#delaysAppends is in doubt}. If that is in vain, the connection ends,
 * for the same reason. Any thread. Hot.
 */
final class AppendWait {
    /** Well below the 30 s after which clients give up. A request waits for at most half of its own timeout. */
    private static final long MAX_MS = 10_000;

    private static final String IN_DOUBT = "other brokers may lead these partitions; nothing was appended";

    private final Partitions partitions;
    private final Executor workers;

    /**
     * The last wait that was in vain. Until its partition has its role, no write with such a limit or a lower one waits:
     * the batches behind the refused one would overtake it, and each would hold up its connection again.
     */
    private volatile @Nullable Overdue overdue;

    private record Overdue(PartitionView partition, long limitMs) {}

    AppendWait(Partitions partitions, Executor workers) {
        this.partitions = partitions;
        this.workers = workers;
    }

    /** Succeeds when the request may be appended or refused. After a wait, it does so on a thread that must not append. */
    Future<Void> of(ApiRequest request, ProduceRequestData body, ProduceAccess access) {
        Queue<PartitionView> roles = null;
        for (TopicProduceData topic : body.topicData()) {
            for (PartitionProduceData sent : topic.partitionData()) {
                PartitionView view = partitions.becomingLeader(topic.name(), topic.topicId(), sent.index());
                if (view != null && access.error(topic) == Errors.NONE) {
                    roles = roles == null ? new ConcurrentLinkedQueue<>() : roles;
                    roles.add(view);
                }
            }
        }
        boolean mayWaitInDoubt =
                (roles != null || partitions.mayDelayAppends()) && ProducedBatch.isDoubledByRetry(body);
        if (roles == null && !(mayWaitInDoubt && isInDoubt(body, access))) {
            return Future.succeededFuture();
        }
        Queue<PartitionView> awaited = roles == null ? new ConcurrentLinkedQueue<>() : roles;
        long limitMs = Math.min(MAX_MS, body.timeoutMs() / 2);
        // These must not read the records, which a late check can find released.
        BooleanSupplier inDoubt = () -> mayWaitInDoubt && isInDoubt(body, access);
        BooleanSupplier mustWait = () -> next(awaited, limitMs) != null || inDoubt.getAsBoolean();
        Future<Boolean> ended = partitions.parked().park(mustWait, limitMs, workers, request::whenGivenUp);
        return ended.compose(isInVain -> {
            PartitionView late = isInVain ? next(awaited, limitMs) : null;
            if (late != null) {
                overdue = new Overdue(late, limitMs);
                partitions.parked().wake();
            }
            return isInVain && inDoubt.getAsBoolean()
                    ? Future.failedFuture(new UnanswerableException(Errors.BROKER_NOT_AVAILABLE, IN_DOUBT))
                    : Future.succeededFuture();
        });
    }

    /** Hurries and returns the first role that is still awaited. Each time, because an earlier image drops the hurry. */
    private @Nullable PartitionView next(Queue<PartitionView> awaited, long limitMs) {
        for (PartitionView first = awaited.peek(); first != null; first = awaited.peek()) {
            PartitionView view = newest(first);
            if (view != null && !isInVain(limitMs)) {
                partitions.hurry(view);
                return view;
            }
            awaited.remove(first);
        }
        return null;
    }

    private boolean isInVain(long limitMs) {
        Overdue last = overdue;
        if (last == null || limitMs > last.limitMs) {
            return false;
        }
        PartitionView now = newest(last.partition);
        return now != null && now.leaderEpoch() == last.partition.leaderEpoch();
    }

    /** Null if there is nothing to wait for any more. */
    private @Nullable PartitionView newest(PartitionView view) {
        return partitions.becomingLeader(view.topic(), view.topicId(), view.index());
    }

    private boolean isInDoubt(ProduceRequestData body, ProduceAccess access) {
        boolean isAnyDelayed = false;
        for (TopicProduceData topic : body.topicData()) {
            for (PartitionProduceData sent : topic.partitionData()) {
                Partition partition = partitions
                        .lookup(topic.name(), topic.topicId(), sent.index())
                        .partition();
                if (partition == null || access.error(topic) != Errors.NONE) {
                    continue;
                }
                boolean isDelayed = partition.leaderSide().delaysAppends();
                if (!isDelayed && partitions.isCutOff() && partition.role().leading()) {
                    return false; // only this broker can store these records, and the other partitions refuse theirs
                }
                isAnyDelayed |= isDelayed;
            }
        }
        return isAnyDelayed;
    }
}
