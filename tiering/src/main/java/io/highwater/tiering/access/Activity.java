package io.highwater.tiering.access;

/** The kinds of work of tiered storage. */
public enum Activity {
    COPY("copy a segment to the remote store"),
    FETCH("read from the remote store"),
    DELETE("delete a segment from the remote store"),

    /** A follower gets the state of its log from the store. */
    REBUILD("continue behind the remote segments"),
    METADATA("follow the remote segments");

    private final String words;

    Activity(String words) {
        this.words = words;
    }

    /** For messages, after "cannot". */
    public String words() {
        return words;
    }
}
