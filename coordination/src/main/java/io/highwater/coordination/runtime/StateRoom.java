package io.highwater.coordination.runtime;

import org.apache.kafka.common.errors.PolicyViolationException;

/** The heap that a broker has for a coordinator's state. Any thread. */
@FunctionalInterface
public interface StateRoom {
    StateRoom UNLIMITED = (bytes, need) -> () -> {};

    /** Why state is added. The later ones are still allowed on a fuller broker. */
    enum Need {
        /** A group or an id that does not exist yet. */
        NEW,

        /** Something that exists takes on more, which its clients can do without. */
        EXTENSION,

        /** What exists cannot work without it: a member, its assignment, its offsets. */
        UPKEEP,

        /** Another coordinator has reserved it already, perhaps on this broker. So reservations do not count. */
        ADMITTED
    }

    /** Room that is taken until what it is for has been counted. */
    @FunctionalInterface
    interface Reservation {
        /** Called once. */
        void release();
    }

    /**
     * Takes room at once.
     *
     * @throws PolicyViolationException with the cause, if there is none
     */
    Reservation reserve(long bytes, Need need);
}
