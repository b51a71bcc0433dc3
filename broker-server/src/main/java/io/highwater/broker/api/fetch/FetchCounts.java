package io.highwater.broker.api.fetch;

import io.highwater.broker.inspection.journal.MissedRead;
import io.highwater.broker.inspection.journal.ReaderWatch;
import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.Partition;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/** Counts a fetch in the metrics, the replication quota, and the journal of readers. Hot. */
final class FetchCounts {
    private FetchCounts() {}

    static void onParked(FetchParams fetch, FetchRound round) {
        if (isWatched(fetch)) {
            for (PartitionFetch one : round.partitions()) {
                if (one.status() == PartitionFetch.Status.RESTING) { // the read after the wait may skip it
                    tellWatch(fetch, one);
                }
            }
        }
        fetch.services().waits().fetch().parked();
        int maxWaitMs = fetch.body().maxWaitMs();
        if (maxWaitMs > ReaderWatch.LONG_FETCH_MS && round.minBytes() > 1 && fetch.isConsumer()) {
            fetch.services().traffic().readers().onLongFetch(fetch.clientId(), maxWaitMs);
        }
    }

    static void onWoken(FetchParams fetch, boolean expired) {
        fetch.services().waits().fetch().answered();
        if (expired) {
            fetch.services().waits().fetchExpired(fetch.isFollower());
        }
    }

    static void onAnswered(FetchParams fetch, List<PartitionFetch> partitions) {
        boolean isWatched = isWatched(fetch);
        for (PartitionFetch one : partitions) {
            Partition partition = one.lookup().partition();
            if (partition == null) {
                continue;
            }
            if (isWatched) {
                tellWatch(fetch, one);
            }
            count(fetch, partition, one.wanted().fetchOffset(), one.outcome());
        }
    }

    private static boolean isWatched(FetchParams fetch) {
        return fetch.isConsumer() && fetch.services().traffic().readers().isActive();
    }

    private static void tellWatch(FetchParams fetch, PartitionFetch one) {
        fetch.services()
                .traffic()
                .readers()
                .onFetch(
                        Objects.requireNonNull(one.lookup().partition()).topicPartition(),
                        fetch.request().client().address(),
                        fetch.clientId(),
                        one.wanted().fetchOffset(),
                        !one.outcome().slice().isEmpty());
    }

    private static void count(FetchParams fetch, Partition partition, long offset, FetchOutcome outcome) {
        int sizeBytes = outcome.slice().sizeBytes();
        if (outcome.error() != Errors.NONE && !outcome.isRemote()) {
            partition.traffic().fetchFailed();
            if (fetch.isConsumer() && outcome.error() == Errors.OFFSET_OUT_OF_RANGE) {
                reportIfDeleted(fetch, partition, offset);
            }
        } else if (fetch.isConsumer()) {
            partition.traffic().fetched(sizeBytes);
        } else {
            partition.traffic().replicated();
            if (sizeBytes > 0) {
                fetch.services()
                        .traffic()
                        .replicatedOut(sizeBytes, partition.assignment().isAdding(fetch.replicaId()));
                fetch.services().throttle().record(partition.topicPartition(), fetch.replicaId(), sizeBytes);
            }
        }
    }

    /** A follower may have deleted what its leader still has. */
    private static void reportIfDeleted(FetchParams fetch, Partition partition, long offset) {
        long logStartOffset = partition.logStartOffset();
        if (offset >= 0 && offset < logStartOffset && partition.role().leading()) {
            fetch.services()
                    .traffic()
                    .missedReads()
                    .add(new MissedRead(
                            fetch.services().partitions().clock().wallMs(),
                            partition.topicPartition().topic(),
                            partition.topicPartition().partition(),
                            offset,
                            logStartOffset,
                            fetch.clientId(),
                            fetch.request().client().address().getAddress().getHostAddress()));
        }
    }
}
