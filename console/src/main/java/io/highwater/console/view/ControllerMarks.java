package io.highwater.console.view;

import io.highwater.broker.observe.history.BrokerHistory.Election;
import io.highwater.broker.observe.history.BrokerHistory.Mark;
import io.highwater.broker.observe.history.BrokerHistory.Sample;
import io.highwater.console.view.HistoryReport.Event;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds out when a controller was elected, and when there was none, from what brokers have noted. All times are on the wall clock. Pure.
 */
final class ControllerMarks {
    private final Map<Integer, Election> byEpoch = new TreeMap<>();

    private final Collection<ReceivedHistory> brokers;
    private final List<Event> fromSamples = new ArrayList<>();
    private boolean hasHadOne;
    private long lostAtMs = -1;

    ControllerMarks(Collection<ReceivedHistory> brokers) {
        this.brokers = brokers;
        for (ReceivedHistory broker : brokers) {
            for (Election each : broker.history().elections()) {
                Election seen =
                        new Election(broker.toWallMs(each.atMs()), each.controller(), each.epoch(), each.afterOffset());
                byEpoch.merge(each.epoch(), seen, ControllerMarks::narrowest);
            }
        }
    }

    /** For each step, the oldest first. There is no controller while no broker knows one. */
    void onStep(long wallMs) {
        int controller = -1;
        long sampledMs = -1;
        for (ReceivedHistory broker : brokers) {
            Sample sample = broker.sampleAt(wallMs);
            if (sample != null) {
                controller = Math.max(controller, sample.metadata().controller());
                sampledMs = Math.max(sampledMs, broker.toWallMs(sample.atMs()));
            }
        }
        if (controller >= 0) {
            if (lostAtMs >= 0 && !hasElection(lostAtMs, sampledMs)) { // a broker that starts notes none
                fromSamples.add(new Event(sampledMs, Mark.CONTROLLER, controller));
            }
            hasHadOne = true;
            lostAtMs = -1;
        } else if (sampledMs >= 0 && hasHadOne && lostAtMs < 0) {
            lostAtMs = sampledMs;
            fromSamples.add(new Event(sampledMs, Mark.NO_CONTROLLER, -1));
        }
    }

    private boolean hasElection(long fromMs, long untilMs) {
        return byEpoch.values().stream()
                .anyMatch(each -> each.atMs() >= fromMs && each.atMs() <= untilMs + ReceivedHistory.GRACE_MS);
    }

    List<Event> events() {
        List<Event> events = new ArrayList<>(fromSamples);
        byEpoch.values().forEach(each -> events.add(new Event(each.atMs(), Mark.CONTROLLER, each.controller())));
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
