package io.highwater.coordination.delivery;

/** The state of a record in a share group, with its number on the wire and on disk. */
public enum RecordState {
    AVAILABLE(0),
    /** A member holds it until its lock runs out. Never stored: after a crash it is available. */
    ACQUIRED(1),
    ACKNOWLEDGED(2),
    /** On its way to the dead-letter queue. */
    ARCHIVING(3),
    /** Rejected, delivered too often, or not a record for consumers. */
    ARCHIVED(4);

    private final byte id;

    RecordState(int id) {
        this.id = (byte) id;
    }

    public byte id() {
        return id;
    }

    /** Throws {@link IllegalArgumentException} if there is no such state. */
    public static RecordState of(byte id) {
        for (RecordState state : values()) {
            if (state.id == id) {
                return state;
            }
        }
        throw new IllegalArgumentException("unknown delivery state " + id);
    }

    /** Whether nothing more happens to the record. */
    public boolean isFinished() {
        return this == ACKNOWLEDGED || this == ARCHIVED;
    }
}
