package io.highwater.broker.coordinator.share;

import io.highwater.broker.inspection.journal.OffsetAnswer;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.OffsetOutcome;
import io.highwater.broker.partition.Partition;
import io.highwater.coordination.delivery.StateUpdate;
import io.highwater.coordination.share.SharePartitionId;
import io.highwater.coordination.share.ShareState;
import io.highwater.coordination.share.StateRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the state of a share partition for its leader, and chooses where a group begins that has none yet. */
final class ShareStateLoader {
    private static final Logger LOG = LoggerFactory.getLogger(ShareStateLoader.class);
    private static final String BY_DURATION = "by_duration:";

    private final SharePartitionId id;
    private final Partition partition;
    private final int leaderEpoch;
    private final ShareServices services;

    ShareStateLoader(SharePartitionId id, Partition partition, int leaderEpoch, ShareServices services) {
        this.id = id;
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.services = services;
    }

    /** Also fences earlier leaders. Never fails. */
    CompletableFuture<ShareState> read() {
        return services.states().ask(StateRequest.READ, ShareState.of(id, leaderEpoch));
    }

    /** As {@link #read}, but the result has an error or a start offset. */
    CompletableFuture<ShareState> load() {
        return read().thenCompose(stored -> {
                    if (stored.error().isSuccess() && stored.startOffset() < 0) {
                        return begin(stored.stateEpoch());
                    }
                    warnIfAhead(stored);
                    return CompletableFuture.completedFuture(stored);
                })
                .exceptionally(failure -> ShareState.of(id, ApiError.fromThrowable(failure)));
    }

    /** The offset is stored before any delivery. Otherwise the next leader would choose a later one, and skip records. */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose uses the inner future
    private CompletableFuture<ShareState> begin(int stateEpoch) {
        return partition
                .onReader(this::chooseStartOffset)
                .toCompletionStage()
                .toCompletableFuture()
                .thenCompose(chosen -> chosen)
                .thenCompose(offset -> {
                    ShareState first =
                            ShareState.of(id, stateEpoch, leaderEpoch, new StateUpdate(0, offset, 0, List.of()));
                    return services.states()
                            .ask(StateRequest.WRITE, first)
                            .thenApply(written -> written.error().isSuccess() ? noted(first) : written);
                });
    }

    private ShareState noted(ShareState first) {
        TopicPartition name = partition.topicPartition();
        var start = new OffsetAnswer(
                services.clock().wallMs(),
                OffsetAnswer.SHARE_START,
                id.group(),
                name.topic(),
                name.partition(),
                first.startOffset(),
                partition.logStartOffset(),
                "",
                "");
        services.starts().add(start.group(), start);
        return first;
    }

    private CompletableFuture<Long> chooseStartOffset() {
        String reset = services.settings().apply(id.group()).offsetReset();
        if (reset.equals("earliest")) {
            return CompletableFuture.completedFuture(offsetOf(findLocally(ListOffsetsRequest.EARLIEST_TIMESTAMP)));
        }
        long latest = offsetOf(findLocally(ListOffsetsRequest.LATEST_TIMESTAMP));
        if (!reset.startsWith(BY_DURATION)) {
            return CompletableFuture.completedFuture(latest);
        }
        long ageMs = TimeUnit.MILLISECONDS.convert(Duration.parse(reset.substring(BY_DURATION.length())));
        long timestampMs = Math.max(0, services.clock().wallMs() - ageMs);
        return partition
                .remote()
                .findBefore(findLocally(timestampMs), timestampMs, 0)
                .thenApply(found -> offsetOf(found) < 0 ? latest : found.offset());
    }

    private OffsetOutcome findLocally(long timestamp) {
        return partition.reads().offsetFor(timestamp, leaderEpoch, Isolation.HIGH_WATERMARK, true);
    }

    private static long offsetOf(OffsetOutcome found) {
        if (found.error() != Errors.NONE) {
            throw found.error().exception();
        }
        return found.offset();
    }

    private void warnIfAhead(ShareState stored) {
        if (stored.startOffset() > partition.logEndOffset()) {
            LOG.warn(
                    "Share group {} gets no records of {} below its start offset {}, but the log ends at {}."
                            + " kafka-share-groups.sh --reset-offsets changes that",
                    id.group(),
                    partition.topicPartition(),
                    stored.startOffset(),
                    partition.logEndOffset());
        }
    }
}
