package io.highwater.replication.health;

import io.highwater.replication.DiskHealth;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the detectors of a broker report at one moment.
 *
 * @param disk the worst of its disks
 * @param isFull whether a log directory refuses records
 * @param followers from {@link FollowerLinks#look}
 * @param unreachable the leaders that it cannot fetch from, and the future leaders that do not answer it
 * @param hasUnreplicatedWrites see {@link HealthReport}
 * @param reports from the controller, which passes them on while a broker complains of this one
 */
public record Signs(
        DiskHealth.State disk,
        boolean isFull,
        Map<Integer, FollowerLinks.Link> followers,
        Set<Integer> unreachable,
        boolean hasUnreplicatedWrites,
        ControllerContact controller,
        Reports reports) {

    /** The ids of such followers. */
    Set<Integer> followers(Predicate<FollowerLinks.Link> which) {
        return followers.entrySet().stream()
                .filter(each -> which.test(each.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    boolean hasController() {
        return controller.isReachable();
    }
}
