package io.highwater.itests.soak;

import java.util.stream.LongStream;

/**
 * The input of {@link WindowedJob}, and what it must write. Events are numbered from 0; the key and the time of each
 * follow from its number.
 *
 * @param startMs the time of event 0, at the start of a window
 */
record EventModel(long startMs) {
    static final int KEYS = 50;
    static final long INTERVAL_MS = 5;
    static final long WINDOW_MS = 5_000;

    static EventModel fromNow() {
        return new EventModel(System.currentTimeMillis() / WINDOW_MS * WINDOW_MS);
    }

    long timeMs(long event) {
        return startMs + event * INTERVAL_MS;
    }

    /** The output for an event: its number, and the sum of those with its key in its window so far. */
    static String output(long event) {
        long firstOfWindow = event - event % (WINDOW_MS / INTERVAL_MS);
        return event + " "
                + LongStream.iterate(event, earlier -> earlier >= firstOfWindow, earlier -> earlier - KEYS)
                        .sum();
    }
}
