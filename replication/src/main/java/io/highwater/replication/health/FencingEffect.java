package io.highwater.replication.health;

/** An action that {@link FailureDetector} asks for. */
public interface FencingEffect {
    /** The result of an attempt to connect. */
    enum Outcome {
        /** A process listens. */
        CONNECTED,

        /** The machine runs, and no process listens. */
        REFUSED,

        /** No response, no route, an unknown host name, or an unknown error. */
        UNCLEAR
    }

    /** Calls the method of {@code performer} for this action. */
    void performBy(Performer performer);

    /** Performs the actions. */
    interface Performer {
        void perform(ConnectTo connectTo);

        void perform(Fence fence);

        void perform(EndSession endSession);

        void perform(Dismiss dismiss);
    }

    /**
     * Connect to the listener of a broker, and report the result to {@link FailureDetector#onConnectResult} in any
     * case.
     *
     * @param brokerId the broker
     * @param brokerEpoch the epoch of its registration
     * @param number the number of this attempt
     */
    record ConnectTo(int brokerId, long brokerEpoch, long number) implements FencingEffect {
        @Override
        public void performBy(Performer performer) {
            performer.perform(this);
        }
    }

    /**
     * Let the controller fence the broker. Then call {@link FailureDetector#onFenced} or
     * {@link FailureDetector#onFencingFailed}.
     *
     * @param cause why it was suspected
     * @param causeAgeMs how long it has been suspected
     * @param sessionLeftMs the time left until its session would have timed out
     */
    record Fence(int brokerId, long brokerEpoch, SuspicionCause cause, long causeAgeMs, long sessionLeftMs)
            implements FencingEffect {
        @Override
        public void performBy(Performer performer) {
            performer.perform(this);
        }
    }

    /** End the session of a fenced broker, so that another process can register in its place. */
    record EndSession(int brokerId, long brokerEpoch) implements FencingEffect {
        @Override
        public void performBy(Performer performer) {
            performer.perform(this);
        }
    }

    /**
     * The broker is no longer suspected. Only for debug messages.
     *
     * @param reason the reason, as the end of a sentence
     */
    record Dismiss(int brokerId, SuspicionCause cause, String reason) implements FencingEffect {
        @Override
        public void performBy(Performer performer) {
            performer.perform(this);
        }
    }
}
