package io.highwater.broker.cli.apply;

import java.util.Set;

/** The settings of topics that the cluster owns for a while. */
final class SystemSettings {
    static final Set<String> THROTTLED_REPLICAS =
            Set.of("leader.replication.throttled.replicas", "follower.replication.throttled.replicas");

    private SystemSettings() {}
}
