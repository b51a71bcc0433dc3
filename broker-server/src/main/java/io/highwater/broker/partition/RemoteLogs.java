package io.highwater.broker.partition;

import io.highwater.replication.FetchPosition;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.segment.AbortedTxn;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** Tiered storage, as partitions use it. No call waits. Any thread. */
public interface RemoteLogs extends RoleListener {
    /** Of a broker without a store. It opens no tiered log, so it can only meet one on a leader that has a store. */
    RemoteLogs NONE = new RemoteLogs() {};

    /**
     * Records of the store, and the aborted transactions among them if the reader has asked for those.
     *
     * @param onTaken to be told, at most once and before the release, how many of the first bytes the reader has got
     * @param release to be called when the batches are needed no more
     */
    record Records(ByteBuffer batches, @Nullable List<AbortedTxn> aborted, IntConsumer onTaken, Runnable release) {}

    /** Why a broker without a store keeps its replicas of a tiered topic offline, and what to do. */
    static String storeIsMissingFor(String topic) {
        return "topic " + topic
                + " has remote.storage.enable=true, and this broker has no remote store. Its files are left as they are;"
                + " set highwater.tiered.store, or a plug-in, as on the other brokers";
    }

    /** The logs are open. */
    default void start() {}

    /** The logs are about to be closed. */
    default void stop() {}

    @Override
    default void onRoleChanged(Partition partition) {}

    /**
     * Batches below {@code upperBound}. Empty if the reader has to ask again; fails if the store does, with a
     * {@link CorruptRecordException} if it answers that these batches are damaged or missing.
     *
     * @param isOptional whether the reader waits for another partition too, so that a download can be put off
     */
    default CompletableFuture<Optional<Records>> read(
            TopicIdPartition id, SharedLog log, FetchSpec spec, long upperBound, boolean isOptional) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /**
     * The first record below {@code endOffset} with this timestamp or a later one. Never fails.
     *
     * @param timeoutMs of the client; 0 if it has none
     */
    default CompletableFuture<OffsetOutcome> find(
            TopicIdPartition id, SharedLog log, long timestampMs, long endOffset, int timeoutMs) {
        return CompletableFuture.completedFuture(OffsetOutcome.NOTHING);
    }

    /** The timestamp of the remote record at an offset; -1 until a later call finds it downloaded. */
    default long timestampAt(TopicIdPartition id, SharedLog log, long offset) {
        return -1;
    }

    /** The end of the newest segment that was copied, even if it is deleted by now; 0 if none is known. */
    default long everCopiedEndOffset(TopicIdPartition id) {
        return 0;
    }

    /** The leader has that offset only in the store. Leads to {@link FollowerSide#onRemoteEnd}, unless it fails. */
    default void rebuild(TopicIdPartition id, FetchPosition asked) {}

    /** {@code remote.fetch.max.wait.ms}. */
    default int maxWaitMs() {
        return 0;
    }
}
