package io.highwater.storage.segment;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the segments that unsent responses keep open. Only a client can end such a response, so these segments cannot
 * be closed for appends or connections. They therefore stay within the files that segments always have. One response
 * gets at most half of what is left, so a few clients that stop reading leave room for the others. Any thread. Hot.
 */
final class HeldSegments {
    /** This part of the segments' own files is left to appends. */
    private static final int APPENDS_PART = 8;

    /** So many fit into the files that a node keeps spare, however low the limit of open segments is set. */
    private static final int MIN_LIMIT = 32;

    /** With less than this part left, responses get hardly any partitions. */
    private static final int SHORT_PART = 16;

    private final int limit;
    private final AtomicInteger held = new AtomicInteger();

    HeldSegments(int ownFiles) {
        this.limit = Math.max(MIN_LIMIT, ownFiles - ownFiles / APPENDS_PART);
    }

    /** @param ofResponse how many the response has already; negative if it cannot be refused */
    boolean take(int weight, int ofResponse) {
        if (held.addAndGet(weight) + ofResponse <= limit || ofResponse < 0) {
            return true;
        }
        release(weight);
        return false;
    }

    void release(int weight) {
        held.addAndGet(-weight);
    }

    boolean areShort() {
        return held.get() > limit - limit / SHORT_PART;
    }
}
