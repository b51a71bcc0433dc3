package io.highwater.tiering.access;

import java.util.concurrent.atomic.AtomicLongArray;

/** Counts the work for one topic, or for all. Any thread. */
public final class Counters {
    private final AtomicLongArray requests = new AtomicLongArray(Activity.values().length);
    private final AtomicLongArray errors = new AtomicLongArray(Activity.values().length);
    private final AtomicLongArray bytes = new AtomicLongArray(Activity.values().length);

    /** Calls to the store, failed ones too. */
    public long requests(Activity activity) {
        return requests.get(index(activity));
    }

    /** Calls that have failed. */
    public long errors(Activity activity) {
        return errors.get(index(activity));
    }

    /** Bytes of records that were copied or fetched. */
    public long bytes(Activity activity) {
        return bytes.get(index(activity));
    }

    void add(Activity activity, boolean failed, long recordBytes) {
        requests.incrementAndGet(index(activity));
        errors.addAndGet(index(activity), failed ? 1 : 0);
        bytes.addAndGet(index(activity), failed ? 0 : recordBytes);
    }

    @SuppressWarnings("EnumOrdinal") // the arrays are not stored
    private static int index(Activity activity) {
        return activity.ordinal();
    }
}
