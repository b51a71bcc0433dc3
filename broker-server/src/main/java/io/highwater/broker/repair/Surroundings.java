package io.highwater.broker.repair;

import io.highwater.broker.recopy.RecopyOutcome;

/** What the repair of one replica asks of its broker and of the others. All but {@link #handOver} may wait. */
interface Surroundings {
    /** Whether the broker is registered and not fenced. */
    boolean isActive(int brokerId);

    /** The replica on another broker, for one attempt. */
    PeerLog peer(int brokerId);

    /** Lets another in-sync replica lead. Returns false if this one does not lead, or there is no other. */
    boolean handOver();

    /** Whether the disk can hold a new copy beside the log. */
    boolean hasRoomToCopy();

    /** Begins to replace the log by a copy of the leader's. */
    RecopyOutcome copyAnew(String cause);
}
