package io.highwater.coordination.delivery;

/** What a member says about a record that it holds. In the order of their numbers on the wire. */
public enum AcknowledgeType {
    /** The offset has no record. */
    GAP,
    ACCEPT,
    RELEASE,
    REJECT,
    /** The member needs more time. */
    RENEW
}
