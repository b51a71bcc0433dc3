package io.highwater.broker.observe.history;

import java.util.Iterator;
import java.util.Map;

/** The lags of groups at one time, in 16 bytes for each: an id can have 32 KiB, so only its hash is kept. Immutable. */
final class GroupLags {
    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    final long atMs;
    final boolean isCut;
    private final long[] keys;
    private final long[] lags;

    GroupLags(long atMs, Map<String, Long> byGroup, boolean hasMore) {
        this.atMs = atMs;
        isCut = hasMore || byGroup.size() > History.MAX_GROUPS;
        keys = new long[Math.min(byGroup.size(), History.MAX_GROUPS)];
        lags = new long[keys.length];
        Iterator<Map.Entry<String, Long>> groups = byGroup.entrySet().iterator();
        for (int i = 0; i < keys.length; i++) {
            Map.Entry<String, Long> group = groups.next();
            keys[i] = keyOf(group.getKey());
            lags[i] = group.getValue();
        }
    }

    /** -1 if it is not known. */
    long of(long key) {
        for (int i = 0; i < keys.length; i++) {
            if (keys[i] == key) {
                return lags[i];
            }
        }
        return -1;
    }

    static long keyOf(String group) {
        long hash = FNV_BASIS;
        for (int i = 0; i < group.length(); i++) {
            hash = (hash ^ group.charAt(i)) * FNV_PRIME;
        }
        return hash;
    }
}
