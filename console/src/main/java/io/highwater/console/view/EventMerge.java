package io.highwater.console.view;

import io.highwater.broker.inspection.EventFilter;
import io.highwater.broker.inspection.EventPage;
import io.highwater.broker.inspection.EventReport;
import io.highwater.broker.inspection.journal.JournalEntry.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Merges the events of several brokers into one list, with the cursor for the next request. Pure. */
final class EventMerge {
    private static final Comparator<EventReport> OLDEST_FIRST = Comparator.comparingLong(EventReport::wallMs)
            .thenComparingInt(EventReport::broker)
            .thenComparingLong(EventReport::number);

    private EventMerge() {}

    /**
     * Merges.
     *
     * @param pages by broker
     * @param before the cursor of the request; it stays as it is for brokers that do not answer
     * @param forward whether to keep the oldest events if there are too many; otherwise the newest
     */
    static EventsReport merge(Map<Integer, EventPage> pages, EventCursor before, EventFilter filter, boolean forward) {
        int limit = filter.limit();
        List<EventReport> all = new ArrayList<>();
        pages.values().forEach(page -> all.addAll(page.events()));
        all.removeIf(event -> !filter.acceptsKind(event.kind())); // a broker may not know a filter of several kinds
        all.sort(OLDEST_FIRST);
        Map<List<?>, Integer> firstToSee = new HashMap<>();
        // Each broker records the loss of a leader.
        all.removeIf(event -> event.kind().equals(Kind.OFFLINE.name())
                && firstToSee.computeIfAbsent(
                                List.of(event.topic(), event.partition(), event.leaderEpoch()), loss -> event.broker())
                        != event.broker());
        int surplus = Math.max(0, all.size() - limit);
        List<EventReport> told = forward ? all.subList(0, all.size() - surplus) : all.subList(surplus, all.size());
        Map<Integer, Long> next = new TreeMap<>(before.numbers());
        pages.forEach((broker, page) -> next.put(broker, page.next()));
        if (forward) {
            // The next request begins with the first event that is left out here.
            for (EventReport left : all.subList(all.size() - surplus, all.size())) {
                next.merge(left.broker(), left.number(), Math::min);
            }
        }
        // A broker that answers with as many as it may does not say whether it has more.
        boolean more = surplus > 0
                || pages.values().stream().anyMatch(page -> page.events().size() >= limit);
        return new EventsReport(new EventCursor(next).toString(), more, List.copyOf(told));
    }
}
