package io.highwater.coordination.history;

import io.highwater.text.Phrases;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The newest events of groups, and how many there have been. Any thread. Guarded by itself. */
public final class GroupEventLog {
    /** Of all groups together. */
    static final int MAX_EVENTS = 4_096;

    /** So one restless group does not push out the events of the others. */
    static final int MAX_EVENTS_PER_GROUP = 64;

    private static final Logger LOG = LoggerFactory.getLogger(GroupEventLog.class);

    private final Deque<GroupEvent> events = new ArrayDeque<>();
    private final long[][] rebalances = new long[GroupProtocol.values().length][GroupCause.values().length];
    private final long[] rebalanceMs = new long[GroupProtocol.values().length];
    private final long[] others = new long[GroupCause.values().length];

    GroupEventLog() {}

    /** Adds an event that is no rebalance. */
    @SuppressWarnings("EnumOrdinal")
    public void add(GroupEvent event) {
        synchronized (this) {
            others[event.cause().ordinal()]++;
            keep(event);
        }
        LOG.info("Group {}: {}", Phrases.quoted(event.group()), event.text());
    }

    @SuppressWarnings("EnumOrdinal")
    void addRebalance(GroupProtocol protocol, GroupEvent event) {
        synchronized (this) {
            rebalances[protocol.ordinal()][event.cause().ordinal()]++;
            rebalanceMs[protocol.ordinal()] += event.durationMs();
            keep(event);
        }
        LOG.info(
                "Group {} rebalanced in {} ms because {}",
                Phrases.quoted(event.group()),
                event.durationMs(),
                event.text());
    }

    private void keep(GroupEvent event) {
        List<GroupEvent> ofGroup = of(event.group()::equals);
        if (ofGroup.size() == MAX_EVENTS_PER_GROUP) {
            events.removeFirstOccurrence(ofGroup.get(0));
        } else if (events.size() == MAX_EVENTS) {
            events.removeFirst();
        }
        events.addLast(event);
    }

    synchronized void forget(String group) {
        events.removeIf(event -> event.group().equals(group));
    }

    /** The events of these groups, in the order in which they ended. */
    public synchronized List<GroupEvent> of(Predicate<String> groups) {
        return events.stream().filter(event -> groups.test(event.group())).toList();
    }

    /** How many rebalances have ended since the start. */
    @SuppressWarnings("EnumOrdinal")
    public synchronized long rebalances(GroupProtocol protocol, GroupCause cause) {
        return rebalances[protocol.ordinal()][cause.ordinal()];
    }

    /** How long they took together. */
    @SuppressWarnings("EnumOrdinal")
    public synchronized long rebalanceMs(GroupProtocol protocol) {
        return rebalanceMs[protocol.ordinal()];
    }

    /** How many other events there have been since the start. */
    @SuppressWarnings("EnumOrdinal")
    public synchronized long others(GroupCause cause) {
        return others[cause.ordinal()];
    }
}
