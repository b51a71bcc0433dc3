package io.highwater.broker.interleaving.schedule;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/** What a thread has read and written. */
final class Footprint {
    /** By object and field: whether it was written. */
    private final IdentityHashMap<Object, Map<String, Boolean>> touched = new IdentityHashMap<>();

    void add(Object target, String field, boolean writes) {
        touched.computeIfAbsent(target, none -> new HashMap<>()).merge(field, writes, Boolean::logicalOr);
    }

    /** Whether the order of this access and those of the footprint can matter. */
    boolean conflictsWith(Object target, String field, boolean writes) {
        Boolean wasWritten = touched.getOrDefault(target, Map.of()).get(field);
        return wasWritten != null && (writes || wasWritten);
    }
}
