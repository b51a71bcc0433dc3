package io.highwater.tiering.store;

import java.io.IOException;

/** What a broker that has never seen the store can learn about it from its cluster. */
public interface ClusterHistory {
    /** Where nobody can be asked. */
    ClusterHistory UNKNOWN = () -> false;

    /** Whether any broker has ever finished a copy. May wait for the network. */
    boolean hasCopied() throws IOException;
}
