package io.highwater.replication.health;

/**
 * What a broker knows of the controllers.
 *
 * @param isReachable whether the active controller sends it metadata
 * @param isThisNode whether that controller runs on the broker's node
 * @param needsThisNode whether there is none, and the other voters are too few to elect one
 * @param hasFenced whether the broker is fenced, by the last heartbeat
 * @param hasTakenOut whether the replicas that the broker has given up are out of their ISRs
 * @param hasReport whether a controller has answered a heartbeat with the broker's latest {@link HealthReport}
 */
public record ControllerContact(
        boolean isReachable,
        boolean isThisNode,
        boolean needsThisNode,
        boolean hasFenced,
        boolean hasTakenOut,
        boolean hasReport) {
    /** A broker in good standing with a controller on another node. */
    public static final ControllerContact GOOD = new ControllerContact(true, false, false, false, true, true);
}
