package io.highwater.broker.repair;

import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.time.Clock;
import io.highwater.controlplane.ClusterImage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What repairs need of the broker.
 *
 * @param image the newest metadata
 * @param onWhole gets a replica that has no known damage any more
 */
public record RepairServices(
        LiveConfig config,
        Supplier<ClusterImage> image,
        RepairEvents events,
        Consumer<Partition> onWhole,
        Clock clock) {}
