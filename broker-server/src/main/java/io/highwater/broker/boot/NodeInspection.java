package io.highwater.broker.boot;

import io.highwater.broker.disk.DiskFaults;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.partition.Partition;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.MetadataProgress;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.jspecify.annotations.Nullable;

/** The state of a running node, for tests in the same JVM. Any thread. */
public final class NodeInspection {
    private final NodeParts node;
    private final Function<TopicPartition, @Nullable Partition> partitions;
    private final Supplier<Future<Void>> partitionsApplied;
    private final Consumer<DiskFaults> diskFaults;
    private final BooleanSupplier isIdle;

    NodeInspection(
            NodeParts node,
            Function<TopicPartition, @Nullable Partition> partitions,
            Supplier<Future<Void>> partitionsApplied,
            Consumer<DiskFaults> diskFaults,
            BooleanSupplier isIdle) {
        this.isIdle = isIdle;
        this.diskFaults = diskFaults;
        this.node = node;
        this.partitions = partitions;
        this.partitionsApplied = partitionsApplied;
    }

    /** The replica on this node; null if there is none, if it is offline, or while an append to it hangs. */
    public @Nullable ReplicaState replica(String topic, int partition) {
        Partition hosted = partitions.apply(new TopicPartition(topic, partition));
        return hosted == null ? null : hosted.stateUnlessHung();
    }

    /** Deletes committed records below an offset, also of a compacted topic, if this node leads. Followers do so later. */
    public void deleteRecords(TopicPartition partition, long beforeOffset) {
        Partition hosted = partitions.apply(partition);
        if (hosted != null) {
            var unused = hosted.leaderSide()
                    .deleteRecordsOfAnyPolicy(beforeOffset, node.config().getInt("request.timeout.ms"));
        }
    }

    /** Stores where the replica's log starts, so that a kill brings no deleted records back. Waits for the disk. */
    public void checkpointLogStart(TopicPartition partition) throws IOException {
        Partition hosted = partitions.apply(partition);
        if (hosted != null) {
            hosted.maintenance().checkpointLogStart();
        }
    }

    /** The latest metadata that this node knows. */
    public ClusterImage image() {
        return node.controlPlane().image();
    }

    public CredentialCache scramUsers() {
        return node.controlPlane().credentials().users();
    }

    /** How far this node is in the metadata log. */
    public MetadataProgress metadataProgress() {
        return node.controlPlane().progress();
    }

    /** Completes when this node has opened and deleted partitions as all metadata demand that it has seen so far. */
    public CompletionStage<Void> partitionsApplied() {
        return partitionsApplied.get().toCompletionStage();
    }

    /**
     * Whether no repair, check of a suspected segment, sync, or other disk work for a log or a request waits or runs. Work
     * that a timer will begin, such as a compaction or the next attempt at a repair, does not count.
     */
    public boolean isIdle() {
        return isIdle.getAsBoolean();
    }

    /** From now on its log directories have these. */
    public void setDiskFaults(DiskFaults faults) {
        diskFaults.accept(faults);
    }

    void addMetersTo(MeterRegistry registry) {
        node.metrics().addRegistry(registry);
    }

    /** Whether this node considers itself the active controller. */
    public boolean isActiveController() {
        return node.controlPlane().isActiveController();
    }

    /** The event loops, which handle all connections. Blocking them stops the node. */
    public List<Executor> eventLoops() {
        return new EventLoops(node.vertx()).all();
    }

    /** The id of its cluster. */
    public String clusterId() {
        return node.identity().clusterId();
    }
}
