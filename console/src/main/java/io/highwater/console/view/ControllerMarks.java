package io.highwater.console.view;

import io.highwater.broker.observe.history.BrokerHistory.Election;
import io.highwater.broker.observe.history.BrokerHistory.Mark;
import io.highwater.console.view.HistoryReport.Event;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds out when another controller became active, from the times that brokers have noted. All times are on the wall clock. Pure.
 */
final class ControllerMarks {
    private final Map<Integer, Election> byEpoch = new TreeMap<>();

    ControllerMarks(Collection<ReceivedHistory> brokers) {
        for (ReceivedHistory broker : brokers) {
            for (Election each : broker.history().elections()) {
                Election seen =
                        new Election(broker.toWallMs(each.atMs()), each.controller(), each.epoch(), each.afterOffset());
                byEpoch.merge(each.epoch(), seen, ControllerMarks::narrowest);
            }
        }
    }

    List<Event> events() {
        List<Election> all = new ArrayList<>(byEpoch.values());
        all.sort(Comparator.comparingLong(Election::atMs));
        List<Event> events = new ArrayList<>();
        int active = -1;
        for (Election each : all) {
            if (each.controller() != active) { // or else brokers have noted it in different epochs
                active = each.controller();
                events.add(new Event(each.atMs(), Mark.CONTROLLER, active));
            }
        }
        return events;
    }

    private static Election narrowest(Election one, Election other) {
        return new Election(
                Math.min(one.atMs(), other.atMs()),
                one.controller(),
                one.epoch(),
                Math.max(one.afterOffset(), other.afterOffset()));
    }
}
