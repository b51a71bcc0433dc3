package io.highwater.broker.partition;

import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.metrics.Metrics;
import io.highwater.replication.Membership;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Deadlines;
import io.highwater.storage.validation.BatchValidator;
import java.util.List;

/**
 * What all partitions of a broker share.
 *
 * @param nodeId this broker
 * @param clock for records and time limits
 * @param deadlines of parked requests
 * @param disk for what may wait
 * @param validator of batches, before the lock
 * @param membership the brokers in the latest metadata
 * @param controller requests to the controller
 * @param roles gets notice of role changes
 * @param events gets all events
 * @param metrics counters for frequent events
 * @param remote tiered storage
 */
public record PartitionServices(
        int nodeId,
        Clock clock,
        Deadlines deadlines,
        DiskWorkers disk,
        BatchValidator validator,
        Membership membership,
        ControllerRequests controller,
        RoleListener roles,
        PartitionEvents events,
        Metrics metrics,
        RemoteLogs remote) {
    /** The same with one more listener, which is called last. */
    public PartitionServices with(RoleListener listener) {
        RoleListener all = RoleListener.all(List.of(roles, listener));
        return new PartitionServices(
                nodeId, clock, deadlines, disk, validator, membership, controller, all, events, metrics, remote);
    }
}
