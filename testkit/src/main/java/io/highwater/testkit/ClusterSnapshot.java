package io.highwater.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicIdPartition;

/**
 * What the brokers of a cluster had on disk at one moment. {@link HighwaterTestCluster#snapshot} makes it, and
 * {@link HighwaterTestCluster#restore} returns to it, as often as needed. It is deleted with the data of the cluster.
 */
public final class ClusterSnapshot {
    private final Map<TestBroker, Path> copies = new HashMap<>();

    /** Files that brokers have in common with this snapshot, with the time of their last change. */
    private final Map<Path, FileTime> linked = new HashMap<>();

    private final Map<TopicIdPartition, ConnectedClients.Log> logs;

    /**
     * @param brokers none of them runs
     * @param logs as they were just before the brokers stopped
     */
    ClusterSnapshot(List<TestBroker> brokers, Path directory, Map<TopicIdPartition, ConnectedClients.Log> logs) {
        this.logs = logs;
        for (TestBroker broker : brokers) {
            Path copy = directory.resolve("broker-" + broker.id());
            broker.copyTo(copy).forEach(file -> linked.put(file, changedAt(file)));
            copies.put(broker, copy);
        }
    }

    /** @throws IllegalStateException if a broker has truncated a segment that belongs to this snapshot too */
    void refuseIfChanged() {
        linked.forEach((file, time) -> {
            if (!changedAt(file).equals(time)) {
                throw new IllegalStateException("the snapshot cannot be restored: " + file.getFileName()
                        + " was truncated after the snapshot was made");
            }
        });
    }

    /** Gives the brokers the data of this snapshot. None of them runs. */
    void restore(List<TestBroker> brokers) {
        brokers.forEach(broker -> broker.replaceData(Objects.requireNonNull(copies.get(broker))));
    }

    Map<TopicIdPartition, ConnectedClients.Log> logs() {
        return logs;
    }

    /** Whether it was made of this broker's cluster. */
    boolean isOf(TestBroker broker) {
        return copies.containsKey(broker);
    }

    private static FileTime changedAt(Path file) {
        try {
            return Files.getLastModifiedTime(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
