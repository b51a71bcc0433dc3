package io.highwater.broker.observe.history;

import org.jspecify.annotations.Nullable;

/** Asks for the last hour of a topic, of a group, or with neither of the whole cluster. */
public record HistoryQuery(
        @Nullable String topicId, @Nullable String group) {
    public static final HistoryQuery CLUSTER = new HistoryQuery(null, null);
}
