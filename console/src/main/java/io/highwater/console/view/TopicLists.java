package io.highwater.console.view;

import io.highwater.console.view.ClusterReport.TopicState;
import io.highwater.console.view.UsageReport.TopicUsage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Applies a {@link Selection} to topics, so that the lists of states and of sizes have the same ones. Pure. */
final class TopicLists {
    private TopicLists() {}

    static boolean sortsByUsage(Selection selection) {
        return List.of("records", "size", "rate").contains(selection.column());
    }

    /** All that match, in order. {@code usage} may be empty unless {@link #sortsByUsage}. */
    static List<TopicState> select(List<TopicState> all, Map<String, TopicUsage> usage, Selection selection) {
        Map<String, Comparator<TopicState>> columns = Map.of(
                "partitions", Comparator.comparingInt(TopicState::partitions),
                "replicas", Comparator.comparingInt(TopicState::replicationFactor),
                "health", Comparator.comparingInt(TopicLists::trouble),
                "records", by(usage, TopicUsage::records),
                "size", by(usage, TopicUsage::bytes),
                "rate",
                        by(
                                usage,
                                each -> each.rates() == null ? -1 : each.rates().recordsIn()));
        return selection.sorted(
                all.stream()
                        .filter(each -> selection.topic() == null || each.name().equals(selection.topic()))
                        .filter(each -> selection.matches(each.name())),
                TopicState::name,
                columns,
                "name");
    }

    static Map<String, TopicUsage> byName(UsageReport usage) {
        return usage.topics().stream().collect(Collectors.toMap(TopicUsage::name, each -> each));
    }

    private static Comparator<TopicState> by(Map<String, TopicUsage> usage, ToDoubleFunction<TopicUsage> number) {
        return Comparator.comparingDouble(topic -> {
            TopicUsage used = usage.get(topic.name());
            return used == null ? -1 : number.applyAsDouble(used);
        });
    }

    private static int trouble(TopicState topic) {
        if (topic.offline() > 0) {
            return 3;
        }
        return topic.underMinIsr() > 0 ? 2 : Math.min(1, topic.underReplicated());
    }
}
