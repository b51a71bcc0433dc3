package io.highwater.tiering;

import java.io.IOException;

/** Questions of a follower to its leader. Each waits for the network, for a bounded time. */
public interface LeaderLog {
    /** The first offset of both tiers. */
    long logStartOffset() throws IOException;

    /** The first offset on its disk. */
    long localStartOffset() throws IOException;

    /** Where an epoch ends in its log (exclusive); -1 if it has no such epoch. */
    long endOf(int epoch) throws IOException;
}
