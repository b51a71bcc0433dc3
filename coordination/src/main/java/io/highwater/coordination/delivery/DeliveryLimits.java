package io.highwater.coordination.delivery;

/**
 * The settings of a group.
 *
 * @param maxDeliveries a record that comes back after so many is archived
 * @param maxInFlight new records are delivered while fewer offsets lie between the oldest unfinished one and them
 * @param lockMs how long a member may hold a record
 */
public record DeliveryLimits(
        int maxDeliveries, int maxInFlight, int lockMs, boolean allowsRenewal, boolean hasDeadLetterQueue) {}
