package io.highwater.controlplane;

import java.util.List;

/** The settings of brokers that move replicas. Like a reassignment, a change of one needs Alter on the cluster. */
public final class MoveSettings {
    /** The start of the names under which the balancer stores its requests and status. Clients cannot read those. */
    public static final String STORED = "highwater.moves.";

    /** The start of the names under which a cluster remembers what it was prepared with. They are guarded alike. */
    public static final String PREPARED = STORED + "prepared.";

    /** Those that start moves. The balancer's other settings only limit moves. */
    public static final List<String> TRIGGERS = List.of(
            "highwater.balance.auto.enable", "highwater.balance.dead.after.ms", "highwater.balance.leader.racks");

    private MoveSettings() {}

    /** Whether this name is one of them. */
    public static boolean includes(String name) {
        return name.startsWith(STORED) || TRIGGERS.contains(name);
    }
}
