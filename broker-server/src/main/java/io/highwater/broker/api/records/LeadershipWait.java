package io.highwater.broker.api.records;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.Delays;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.PartitionView;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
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
     * A partition for which a write has waited in vain. No write waits until it has its role: the batches behind the
     * refused one would overtake it, and each would hold up the other partitions of its connection again.
     */
    private volatile @Nullable PartitionView overdue;

    LeadershipWait(Partitions partitions, Delays delays) {
        this.partitions = partitions;
        this.delays = delays;
    }

    /** Completes when the request may be appended or refused. Never fails. */
    Future<Void> of(ApiRequest request, ProduceRequestData body, ProduceAccess access) {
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
        poll(awaited, request.arrivalNanos(), Math.min(MAX_MS, body.timeoutMs() / 2), 0, done);
        return done.future();
    }

    private void poll(Queue<PartitionView> awaited, long arrivalNanos, long limitMs, int polls, Promise<Void> done) {
        while (!awaited.isEmpty() && !isStillAwaited(awaited.peek())) {
            awaited.remove();
        }
        long leftMs = limitMs - delays.msSince(arrivalNanos);
        if (awaited.isEmpty() || isStillAwaited(overdue)) {
            done.complete();
        } else if (leftMs <= 0) {
            overdue = awaited.peek();
            done.complete();
        } else {
            delays.after(
                    Math.min(leftMs, BACKOFF.backoff(polls)),
                    () -> poll(awaited, arrivalNanos, limitMs, polls + 1, done));
        }
    }

    private boolean isStillAwaited(@Nullable PartitionView view) {
        PartitionView now = view == null ? null : partitions.becomingLeader(view.topic(), view.topicId(), view.index());
        return view != null && now != null && now.leaderEpoch() == view.leaderEpoch();
    }
}
