package io.highwater.replication.health;

import io.highwater.replication.DiskHealth;
import java.util.Map;
import java.util.Set;

/**
 * What the detectors of a broker report at one moment.
 *
 * @param disk the worst of its disks
 * @param isFull whether a log directory refuses records
 * @param followers from {@link FollowerLinks#look}
 * @param unreachable the leaders that it cannot fetch from, and the future leaders that do not answer it
 * @param hasController whether the active controller sends it metadata
 * @param reports from the controller, which passes them on while a broker complains of this one
 */
public record Signs(
        DiskHealth.State disk,
        boolean isFull,
        Map<Integer, FollowerLinks.Link> followers,
        Set<Integer> unreachable,
        boolean hasController,
        Reports reports) {}
