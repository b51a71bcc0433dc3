package io.highwater.broker.api.records;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.disk.ReadSequence;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.OffsetOutcome;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.PartitionLookup;
import io.highwater.broker.replicas.Partitions;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/**
 * Returns offsets for timestamps, or the first, the last and other special ones.
 *
 * <p>Searches for timestamps on a disk worker, and then in tiered storage. v2: isolation level. v4: leader epochs. v5: OFFSET_NOT_AVAILABLE after
 * an election. v7, v8, v9, v11: one more special timestamp each.
 */
public final class ListOffsetsHandler implements ApiHandler<ListOffsetsRequestData> {
    private static final int LEADER_EPOCH_FROM = 4;
    private static final int OFFSET_NOT_AVAILABLE_FROM = 5;
    private static final int MAX_TIMESTAMP_FROM = 7;
    private static final int EARLIEST_LOCAL_FROM = 8;
    private static final int LATEST_TIERED_FROM = 9;
    private static final int EARLIEST_PENDING_UPLOAD_FROM = 11;

    /** With more partitions, a disk worker does it, because it would block the event loop for too long. */
    static final int FEW_PARTITIONS = 1_000;

    private final Partitions partitions;
    private final DiskWorkers disk;
    private final LongWork queue;

    /** Reads from {@code partitions}, on {@code disk} and in turns where it may take long. */
    public ListOffsetsHandler(Partitions partitions, DiskWorkers disk, LongWork queue) {
        this.queue = queue;
        this.partitions = partitions;
        this.disk = disk;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, ListOffsetsRequestData body) {
        if (PartitionsPerRequest.count(body.topics(), ListOffsetsTopic::partitions) <= FEW_PARTITIONS) {
            return new Answer(request, body).find();
        }
        return queue.search(request, null, () -> disk.submit(() -> new Answer(request, body).find()))
                .compose(answer -> answer);
    }

    /** One partition of a request, and its place in the response. */
    private record Asked(String topic, ListOffsetsPartition wanted, ListOffsetsPartitionResponse part) {}

    /** The response to one request. One thread at a time. */
    private final class Answer implements ReadSequence.Reader<Asked> {
        private final ApiRequest request;
        private final ListOffsetsRequestData body;
        private final Set<TopicPartition> duplicates;
        private final List<CompletableFuture<?>> remoteSearches = new ArrayList<>();
        private @Nullable PartitionLookup lookup;

        Answer(ApiRequest request, ListOffsetsRequestData body) {
            this.request = request;
            this.body = body;
            this.duplicates = duplicates(body);
        }

        Future<@Nullable ApiMessage> find() {
            ListOffsetsResponseData response = new ListOffsetsResponseData();
            List<Asked> all = new ArrayList<>();
            for (ListOffsetsTopic topic : body.topics()) {
                if (topic.partitions().isEmpty()) {
                    continue;
                }
                ListOffsetsTopicResponse answered = new ListOffsetsTopicResponse().setName(topic.name());
                response.topics().add(answered);
                for (ListOffsetsPartition partition : topic.partitions()) {
                    ListOffsetsPartitionResponse part =
                            new ListOffsetsPartitionResponse().setPartitionIndex(partition.partitionIndex());
                    answered.partitions().add(part);
                    all.add(new Asked(topic.name(), partition, part));
                }
            }
            return ReadSequence.run(all, this, (of, work) -> queue.search(request, of, () -> disk.read(of, work)))
                    .compose(read -> Future.fromCompletionStage(
                            CompletableFuture.allOf(remoteSearches.toArray(CompletableFuture<?>[]::new))))
                    .map(searched -> hasClientGone() ? null : response);
        }

        @Override
        public @Nullable DirectoryDisk diskFor(Asked asked) {
            // The same lookup serves the read: a replica that appears in between must not be searched on this thread.
            lookup = partitions.lookup(asked.topic, asked.wanted.partitionIndex());
            Partition partition = lookup.partition();
            return partition != null && mayReadSegments(asked.wanted.timestamp()) ? partition.disk() : null;
        }

        @Override
        public void read(Asked asked) {
            if (hasClientGone()) {
                return;
            }
            CompletableFuture<OffsetOutcome> outcome =
                    duplicates.contains(new TopicPartition(asked.topic, asked.wanted.partitionIndex()))
                            ? refused(Errors.INVALID_REQUEST)
                            : findOffset(request.version(), body, Objects.requireNonNull(lookup), asked.wanted);
            CompletableFuture<Void> filled = outcome.thenAccept(found -> fill(asked.part, request.version(), found));
            if (!filled.isDone()) {
                remoteSearches.add(filled);
            }
        }

        private boolean hasClientGone() {
            return request.client().closed().isComplete();
        }
    }

    private static CompletableFuture<OffsetOutcome> refused(Errors error) {
        return CompletableFuture.completedFuture(OffsetOutcome.refused(error));
    }

    private static CompletableFuture<OffsetOutcome> findOffset(
            short version, ListOffsetsRequestData body, PartitionLookup lookup, ListOffsetsPartition asked) {
        if (isUndefined(asked.timestamp(), version)) {
            return refused(Errors.UNSUPPORTED_VERSION);
        }
        Partition partition = lookup.partition();
        if (partition == null) {
            return refused(lookup.error());
        }
        boolean leaderOnly = body.replicaId() != ListOffsetsRequest.DEBUGGING_REPLICA_ID;
        OffsetOutcome local =
                partition.reads().offsetFor(asked.timestamp(), asked.currentLeaderEpoch(), isolation(body), leaderOnly);
        if (asked.timestamp() == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP) {
            return CompletableFuture.completedFuture(partition.remote().lastCopied(local));
        }
        return asked.timestamp() >= 0
                ? partition.remote().findBefore(local, asked.timestamp(), body.timeoutMs())
                : CompletableFuture.completedFuture(local);
    }

    private static Isolation isolation(ListOffsetsRequestData body) {
        if (body.replicaId() != ListOffsetsRequest.CONSUMER_REPLICA_ID) {
            return Isolation.LOG_END;
        }
        return body.isolationLevel() == IsolationLevel.READ_COMMITTED.id()
                ? Isolation.LAST_STABLE_OFFSET
                : Isolation.HIGH_WATERMARK;
    }

    private static void fill(ListOffsetsPartitionResponse part, short version, OffsetOutcome outcome) {
        Errors error = outcome.error();
        if (error == Errors.OFFSET_NOT_AVAILABLE && version < OFFSET_NOT_AVAILABLE_FROM) {
            error = Errors.LEADER_NOT_AVAILABLE;
        }
        part.setErrorCode(error.code()).setTimestamp(outcome.timestampMs()).setOffset(outcome.offset());
        if (version >= LEADER_EPOCH_FROM) {
            part.setLeaderEpoch(outcome.leaderEpoch());
        }
    }

    private static boolean mayReadSegments(long timestamp) {
        return timestamp >= 0 || timestamp == ListOffsetsRequest.MAX_TIMESTAMP;
    }

    private static boolean isUndefined(long timestamp, short version) {
        if (timestamp >= ListOffsetsRequest.EARLIEST_TIMESTAMP) {
            return false;
        }
        if (timestamp == ListOffsetsRequest.MAX_TIMESTAMP) {
            return version < MAX_TIMESTAMP_FROM;
        }
        if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
            return version < EARLIEST_LOCAL_FROM;
        }
        if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP) {
            return version < LATEST_TIERED_FROM;
        }
        return timestamp != ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP
                || version < EARLIEST_PENDING_UPLOAD_FROM;
    }

    private static Set<TopicPartition> duplicates(ListOffsetsRequestData body) {
        Set<TopicPartition> seen = new HashSet<>();
        Set<TopicPartition> twice = new HashSet<>();
        for (ListOffsetsTopic topic : body.topics()) {
            for (ListOffsetsPartition partition : topic.partitions()) {
                TopicPartition one = new TopicPartition(topic.name(), partition.partitionIndex());
                if (!seen.add(one)) {
                    twice.add(one);
                }
            }
        }
        return twice;
    }
}
