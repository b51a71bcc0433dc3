package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** The log directories of this broker. Any thread. */
final class DataDirectories {
    private final Consumer<Throwable> onAllOffline;
    private final List<DataDirectory> all = new CopyOnWriteArrayList<>();

    private volatile List<Path> leftOut = List.of();

    /** @param onAllOffline called when the last log directory has failed */
    DataDirectories(Consumer<Throwable> onAllOffline) {
        this.onAllOffline = onAllOffline;
    }

    /** Sets the directories. To be called first. */
    void use(List<DataDirectory> directories) {
        all.addAll(directories);
    }

    List<DataDirectory> all() {
        return all;
    }

    /** Whether the start has been through all logs of all directories. */
    boolean areLoaded() {
        return all.stream().allMatch(directory -> directory.checkpoints().areAllLoaded());
    }

    void leaveOut(List<Path> unusable) {
        leftOut = List.copyOf(unusable);
    }

    /** Those that are offline since the start. Their ids and their replicas are unknown. */
    List<Path> leftOut() {
        return leftOut;
    }

    /** The directory at that path, or null. */
    @Nullable
    DataDirectory at(Path path) {
        Path wanted = path.toAbsolutePath().normalize();
        for (DataDirectory directory : all) {
            if (directory.files().path().toAbsolutePath().normalize().equals(wanted)) {
                return directory;
            }
        }
        return null;
    }

    /** The directory of the replica's open log, or null. */
    @Nullable
    DataDirectory of(Partition partition) {
        for (DataDirectory directory : all) {
            if (directory.partitions().contains(partition)) {
                return directory;
            }
        }
        return null;
    }

    /** The working directory that has the replica's closed log, or null. */
    @Nullable
    DataDirectory ofClosedLog(TopicIdPartition replica) {
        for (DataDirectory directory : all) {
            if (directory.isOnline() && directory.closedLog(replica) != null) {
                return directory;
            }
        }
        return null;
    }

    /** One of them has gone offline. */
    void onOffline(Throwable cause) {
        if (all.stream().noneMatch(DataDirectory::isOnline)) {
            onAllOffline.accept(cause);
        }
    }
}
