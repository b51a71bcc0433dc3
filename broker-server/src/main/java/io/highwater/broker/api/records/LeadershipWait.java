package io.highwater.broker.api.records;

import io.highwater.broker.api.Delays;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.PartitionView;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.ExponentialBackoff;
import org.jspecify.annotations.Nullable;

/**
 * Lets a write wait before its first append while this broker is becoming the leader of one of its partitions. Kafka
 * refuses such a write at once, and an idempotent Sarama producer then uses up its retries. A late refusal would be
 * worse: the client sends more batches meanwhile, and they would be stored before the retry. Any thread. Hot.
 */
final class LeadershipWait {
    /** Well below the 30 s after which clients give up. A request waits for at most half of its own timeout. */
    static final long MAX_MS = 10_000;

    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(1, 2, 20, 0);

    private final Partitions partitions;
    private final Delays delays;

    /**
     * The last wait that was in vain. Until its partition has its role, no write with such a limit or a lower one waits:
     * the batches behind the refused one would overtake it, and each would hold up its connection again.
     */
    private volatile @Nullable Overdue overdue;

    private record Overdue(PartitionView partition, long limitMs) {}

    LeadershipWait(Partitions partitions, Delays delays) {
        this.partitions = partitions;
        this.delays = delays;
    }

    /** Completes when the request may be appended or refused. Never fails. */
    Future<Void> of(ProduceRequestData body, ProduceAccess access) {
        Queue<PartitionView> awaited = null;
        for (TopicProduceData topic : body.topicData()) {
            for (PartitionProduceData sent : topic.partitionData()) {
                PartitionView view = partitions.becomingLeader(topic.name(), topic.topicId(), sent.index());
                if (view != null && access.error(topic) == Errors.NONE) {
                    awaited = awaited == null ? new ArrayDeque<>() : awaited;
                    awaited.add(view);
                }
            }
        }
        if (awaited == null) {
            return Future.succeededFuture();
        }
        Promise<Void> done = Promise.promise();
        poll(awaited, delays.nowNanos(), limitMs(body), 0, done);
        return done.future();
    }

    static long limitMs(ProduceRequestData body) {
        return Math.min(MAX_MS, body.timeoutMs() / 2);
    }

    private void poll(Queue<PartitionView> awaited, long startNanos, long limitMs, int polls, Promise<Void> done) {
        while (!awaited.isEmpty() && newest(awaited.element()) == null) {
            awaited.remove();
        }
        long leftMs = limitMs - delays.msSince(startNanos);
        if (awaited.isEmpty() || isInVain(limitMs)) {
            done.complete();
        } else if (leftMs <= 0) {
            overdue = new Overdue(Objects.requireNonNullElse(newest(awaited.element()), awaited.element()), limitMs);
            done.complete();
        } else {
            partitions.hurry(awaited.element());
            delays.after(
                    Math.min(leftMs, BACKOFF.backoff(polls)),
                    () -> poll(awaited, startNanos, limitMs, polls + 1, done));
        }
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
}
