package io.highwater.coordination.delivery;

/** Why acknowledgements are refused. */
public enum AcknowledgeRefusal {
    NEVER_ACQUIRED("The offsets are beyond those that were acquired."),
    NOT_HELD("The member does not hold the record: its lock has run out, or it was acknowledged before."),
    NO_RENEWAL("The group has share.renew.acknowledge.enable=false.");

    private final String message;

    AcknowledgeRefusal(String message) {
        this.message = message;
    }

    /** A sentence for the client. */
    public String message() {
        return message;
    }
}
