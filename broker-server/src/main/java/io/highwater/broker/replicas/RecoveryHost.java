package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.recovery.ReplicaHost;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.recovery.ReplicaMetadata;
import io.highwater.storage.dir.AsideFiles;
import java.io.IOException;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The replicas of this broker, as their recovery sees them. It is created before them, and so gets them late. */
final class RecoveryHost implements ReplicaHost {
    private final Supplier<ReplicaServices> shared;
    private final Supplier<ImageApplier> images;
    private final Supplier<ReplicaReopening> reopening;

    RecoveryHost(
            Supplier<ReplicaServices> shared, Supplier<ImageApplier> images, Supplier<ReplicaReopening> reopening) {
        this.shared = shared;
        this.images = images;
        this.reopening = reopening;
    }

    @Override
    public @Nullable PartitionView view(TopicIdPartition replica) {
        AppliedImage image = shared.get().image();
        return image.isWanted(replica) ? image.wanted(replica.topicPartition()) : null;
    }

    @Override
    public ReplicaMetadata describe(PartitionView view) {
        return shared.get().descriptions().of(view);
    }

    @Override
    public @Nullable Partition find(TopicPartition name) {
        return shared.get().map().find(name);
    }

    @Override
    public boolean isBusy(TopicPartition name) {
        return shared.get().work().isUnderWay(name);
    }

    @Override
    public void applyNewest(TopicPartition name) {
        images.get().applyNewest(name);
    }

    @Override
    public @Nullable Uuid directoryIdOf(PartitionView view) {
        DataDirectory directory = directoryOf(view);
        return directory == null ? null : directory.id();
    }

    @Override
    public void markComplete(PartitionView view) {
        DataDirectory directory = directoryOf(view);
        if (directory != null) {
            try {
                IncompleteCopy.unmark(directory.files().pathOf(view.topicPartition()));
            } catch (IOException e) {
                directory.failed(e);
            }
        }
    }

    @Override
    public @Nullable AsideFiles asideOf(Partition partition) {
        DataDirectory directory = directoryOf(partition);
        return directory == null ? null : directory.aside();
    }

    @Override
    public boolean hasRoomToCopy(Partition partition) {
        return exchange().hasRoom(partition);
    }

    @Override
    public boolean hasOldLog(TopicPartition name) {
        return exchange().hasOldLog(name);
    }

    @Override
    public void stop(Partition partition) {
        partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Override
    public void replaceLog(PartitionView view, Partition stopped, String cause) {
        exchange().replace(view, stopped, cause);
    }

    @Override
    public void reopen(Partition stopped) {
        DataDirectory directory = directoryOf(stopped);
        if (directory != null && directory.isOnline()) {
            reopening.get().reopen("reopening", stopped, directory, known -> directory);
        }
    }

    @Override
    public void restoreLog(PartitionView view) {
        exchange().restore(view);
    }

    @Override
    public void deleteOldLog(TopicPartition name) {
        exchange().deleteOldLog(name);
    }

    private LogExchange exchange() {
        return images.get().exchange();
    }

    private @Nullable DataDirectory directoryOf(PartitionView view) {
        Partition partition = find(view.topicPartition());
        return partition != null
                ? directoryOf(partition)
                : shared.get().directories().ofClosedLog(new TopicIdPartition(view.topicId(), view.topicPartition()));
    }

    private @Nullable DataDirectory directoryOf(Partition partition) {
        return shared.get().directories().of(partition);
    }
}
