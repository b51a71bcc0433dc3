package io.highwater.broker.api.fetch;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.limits.quota.ReplicationThrottle;
import io.highwater.broker.metrics.TrafficMetrics;
import io.highwater.broker.metrics.WaitMetrics;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ClusterImage;
import io.highwater.scheduling.Deadlines;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The objects that all fetches use.
 *
 * @param partitions to read from
 * @param image the latest metadata, for readers that ask the wrong broker
 * @param deadlines of parked fetches
 * @param disk loads records from the disk
 * @param searches runs long reads of {@code read_committed}
 * @param maxBytes {@code fetch.max.bytes}: the maximum size of a response, except for a single larger batch
 * @param readReplicas chooses the replica that a consumer reads from
 * @param throttle limits what followers get that are not in sync
 * @param traffic counts the bytes of followers; those of consumers are counted by partition
 * @param waits counts waiting fetches
 * @param here returns the current event loop
 */
public record FetchServices(
        Partitions partitions,
        Supplier<ClusterImage> image,
        Deadlines deadlines,
        DiskWorkers disk,
        AbortSearches searches,
        IntSupplier maxBytes,
        ReadReplicas readReplicas,
        ReplicationThrottle throttle,
        TrafficMetrics traffic,
        WaitMetrics waits,
        Supplier<Executor> here) {}
