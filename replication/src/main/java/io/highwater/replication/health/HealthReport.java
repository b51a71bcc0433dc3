package io.highwater.replication.health;

import java.util.Set;

/**
 * What a broker tells the controller with each heartbeat.
 *
 * @param isWell whether it could take over the work of another broker
 * @param hasHandedOver whether it has given up some or all of its replicas
 * @param hasUnreplicatedWrites whether it may acknowledge records that a successor would lack; see
 *     {@link UnreplicatedWrites}
 * @param unreachable the brokers that it should replicate with, and cannot
 */
public record HealthReport(
        boolean isWell, boolean hasHandedOver, boolean hasUnreplicatedWrites, Set<Integer> unreachable) {
    /** Also stands for a broker that reports nothing, such as one of Kafka. */
    public static final HealthReport NO_TROUBLE = new HealthReport(true, false, false, Set.of());

    public HealthReport {
        unreachable = Set.copyOf(unreachable);
    }
}
