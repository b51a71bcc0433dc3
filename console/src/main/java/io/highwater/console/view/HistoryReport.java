package io.highwater.console.view;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The last hour of the cluster, a topic or a group, the oldest first.
 *
 * @param topicId null unless it is about a topic
 * @param points one for each step, from the first one that a broker remembers
 * @param gaps those of the coverage
 */
public record HistoryReport(
        long stepMs,
        @Nullable String topicId,
        List<Point> points,
        List<Event> marks,
        List<String> gaps,
        Coverage coverage) {
    /**
     * One step.
     *
     * @param values by series; those that are not known are absent
     * @param missing the brokers that ran then, and are not in the rates and latencies
     */
    public record Point(long wallMs, Map<String, Number> values, List<Integer> missing) {}

    /** See {@link io.highwater.broker.observe.history.BrokerHistory.Mark}. */
    public record Event(long wallMs, String kind, int number) {}
}
