package io.highwater.broker.boot;

import java.io.IOException;

/**
 * Steps that the program which runs a broker adds to its start. They run on the thread of the start, and end it by
 * throwing a {@link StartRefusedException}. A node that is only a controller runs none.
 */
public interface Preparation {
    /**
     * Runs when the broker has read the metadata, and before any client can connect.
     *
     * @return whether {@link #beforeReady} will create topics, so that clients have to wait for it
     */
    boolean beforeListeners(StartingBroker broker) throws IOException;

    /** Runs when the broker is unfenced, and so can get partitions. */
    void beforeReady(StartingBroker broker) throws IOException;
}
