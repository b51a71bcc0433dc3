package io.highwater.console.why;

/** The words with which a summary says that all is well. */
final class Reassurance {
    /** Ends each summary that has one of the others. */
    static final String UNSEEN = " Brokers do not see errors inside clients, or clients that do not reach them.";

    static final String CLUSTER = " No trouble was found.";
    static final String CLUSTER_WITH_NOTES = " Nothing was found that stops writes or reads.";
    static final String TOPIC = ", and no check finds anything that keeps it from being written or read";
    static final String GROUP = " No check finds anything that holds it back.";

    private Reassurance() {}
}
