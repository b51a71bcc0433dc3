package io.highwater.broker.replicas.recovery;

import io.highwater.broker.partition.Partition;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.recovery.ReplicaMetadata;
import io.highwater.storage.dir.AsideFiles;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** The replicas of this broker and their files. For the thread that applies images, unless said otherwise. */
public interface ReplicaHost {
    /** The partition in the applied metadata; null if this broker should not have the replica. */
    @Nullable
    PartitionView view(TopicIdPartition replica);

    /** What the decisions need to know of it. */
    ReplicaMetadata describe(PartitionView view);

    /** The replica, working or stopped; null if it has no open log. */
    @Nullable
    Partition find(TopicPartition name);

    /** Whether a disk worker has the replica's files. It gets the latest metadata afterwards. */
    boolean isBusy(TopicPartition name);

    /** Opens the replica if needed, and gives it its role. */
    void applyNewest(TopicPartition name);

    /** The directory in which the log is or was, whatever the metadata say; null if there is none. */
    @Nullable
    Uuid directoryIdOf(PartitionView view);

    /** The log is no unfinished copy any more. */
    void markComplete(PartitionView view);

    /** Where bytes of this log were kept aside; null if its directory does not have it any more. */
    @Nullable
    AsideFiles asideOf(Partition partition);

    /** Whether a copy of the log fits into its directory, beside the copies that have begun. */
    boolean hasRoomToCopy(Partition partition);

    /** Whether an old log waits to be replaced by its copy. Any thread. */
    boolean hasOldLog(TopicPartition name);

    /** Ends the replica's role. Its log stays open. */
    void stop(Partition partition);

    /** Keeps the stopped log as the old one, and begins an empty one. */
    void replaceLog(PartitionView view, Partition stopped, String cause);

    /** Opens the stopped log again. */
    void reopen(Partition stopped);

    /** Of the old log and its copy, keeps the one that ends later, and opens it. */
    void restoreLog(PartitionView view);

    /** Deletes the old log. */
    void deleteOldLog(TopicPartition name);
}
