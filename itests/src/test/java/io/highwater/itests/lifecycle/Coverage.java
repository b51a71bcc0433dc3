package io.highwater.itests.lifecycle;

import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Counts the histories in which something was seen, to show what a run without failures has tested. For one thread. */
final class Coverage {
    enum Event {
        LOG_START_RAISED,
        RECORD_COMPACTED,
        REMOTE_RECORD_READ,
        TOMBSTONE_EXPIRED,
        METADATA_SNAPSHOT,
        METADATA_DELETED,
        LOGIN_REPEATED,
        LOGIN_EXPIRED,
        TRANSACTION_TIMED_OUT,
        TRANSACTIONAL_ID_EXPIRED,
        PRODUCER_EXPIRED,
        GROUP_OFFSET_EXPIRED,
        GROUP_MEMBER_EXPIRED,
        SHARED_RECORD_DELIVERED_AGAIN,
        PRODUCER_EPOCH_LIMIT,
        SEQUENCE_LIMIT,
        FETCH_SESSION_EPOCH_LIMIT,
        OFFSET_LIMIT,
        BACKUP_RESTORED
    }

    private final Set<Class<?>> steps = new HashSet<>();
    private final Set<Event> current = new HashSet<>();
    private final Map<Event, Integer> histories = new EnumMap<>(Event.class);

    void onStep(Step step) {
        steps.add(step.getClass());
    }

    /** The kinds of steps in all histories. */
    Set<Class<?>> steps() {
        return steps;
    }

    void onNewHistory() {
        current.clear();
    }

    void add(Event event) {
        if (current.add(event)) {
            histories.merge(event, 1, Integer::sum);
        }
    }

    /** Whether the running history has had it. */
    boolean isCurrent(Event event) {
        return current.contains(event);
    }

    Set<Event> seen() {
        return histories.keySet();
    }

    @Override
    public String toString() {
        return histories.toString();
    }
}
