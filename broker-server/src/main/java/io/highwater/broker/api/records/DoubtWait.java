package io.highwater.broker.api.records;

import io.highwater.broker.api.Delays;
import io.highwater.broker.api.ProducedBatch;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.Partitions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Lets a write without idempotence wait before its first append while one of its leaders
 * {@linkplain io.highwater.replication.WriteWaits#delaysAppends delays appends}. A wait that is in vain ends the connection:
 * after an error, the batches behind this one could be stored before its retry. Any thread. Hot.
 */
final class DoubtWait {
    private static final long POLL_MS = 10;

    private final Partitions partitions;
    private final Delays delays;

    DoubtWait(Partitions partitions, Delays delays) {
        this.partitions = partitions;
        this.delays = delays;
    }

    /** Completes when the request may be appended or refused. Waits no longer than a {@link LeadershipWait}. */
    Future<Void> of(ProduceRequestData body, ProduceAccess access) {
        if (!mustWait(body, access)) {
            return Future.succeededFuture();
        }
        Promise<Void> done = Promise.promise();
        pollLater(body, access, delays.nowNanos(), done);
        return done.future();
    }

    private void pollLater(ProduceRequestData body, ProduceAccess access, long startNanos, Promise<Void> done) {
        delays.after(POLL_MS, () -> {
            if (!mustWait(body, access)) {
                done.complete();
            } else if (delays.msSince(startNanos) < LeadershipWait.limitMs(body)) {
                pollLater(body, access, startNanos, done);
            } else {
                done.fail(new UnanswerableException(
                        Errors.BROKER_NOT_AVAILABLE, "other brokers may lead these partitions; nothing was appended"));
            }
        });
    }

    private boolean mustWait(ProduceRequestData body, ProduceAccess access) {
        if (!partitions.mayDelayAppends() || !ProducedBatch.isDoubledByRetry(body)) {
            return false;
        }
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
