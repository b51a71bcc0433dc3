package io.highwater.broker.api.share;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.coordinator.share.SharePartitions;
import io.highwater.broker.coordinator.share.ShareServices;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ClusterImage;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * What the handlers of share consumers use.
 *
 * @param maxBytes {@code fetch.max.bytes}
 * @param here returns the current event loop
 */
public record ShareFetchServices(
        Partitions partitions,
        SharePartitions shared,
        ShareSessions sessions,
        ShareServices broker,
        AbortSearches searches,
        Supplier<ClusterImage> image,
        IntSupplier maxBytes,
        Supplier<Executor> here) {}
