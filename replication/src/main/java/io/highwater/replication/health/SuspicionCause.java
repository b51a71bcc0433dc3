package io.highwater.replication.health;

/** Why a broker is suspected to be dead. */
public enum SuspicionCause {
    /** The connection of its last heartbeat was closed by its sender. */
    CONNECTION_ENDED("its connection ended %d ms ago"),

    /** This controller has just become the active one and has no heartbeat of the broker yet. */
    NEW_CONTROLLER("it sent no heartbeat to the controller that became active %d ms ago"),

    /** Another process with its directories wants to register as this broker. */
    REPLACED("another process with its directories asked to register %d ms ago"),

    /** No heartbeat for much longer than usual: it is frozen, or its network is down. */
    FROZEN("its last heartbeat came %d ms ago");

    private final String sentence;

    SuspicionCause(String sentence) {
        this.sentence = sentence;
    }

    /** The cause as a part of a sentence. */
    public String sentence(long ageMs) {
        return sentence.formatted(ageMs);
    }
}
