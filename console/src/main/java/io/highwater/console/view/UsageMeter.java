package io.highwater.console.view;

import io.highwater.broker.inspection.BrokerCondition;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Adds up what brokers say about their topics, and makes rates of their counters. One thread. */
final class UsageMeter {
    /** Rates are measured over at least this time. */
    private static final long MIN_WINDOW_MS = 1_000;

    /** An older answer says nothing about the present. */
    private static final long MAX_WINDOW_MS = 60_000;

    private record Sample(long atMs, Map<Integer, NodeFacts> brokers) {}

    private @Nullable Sample older;
    private @Nullable Sample newer;

    /** With all topics that a broker has named. */
    UsageReport report(Map<Integer, NodeFacts> brokers, ClusterImage image, long nowMs) {
        if (newer == null || nowMs - newer.atMs >= MIN_WINDOW_MS || nowMs < newer.atMs) {
            older = newer;
            newer = new Sample(nowMs, brokers);
        }
        Sample before = older != null && nowMs > older.atMs && nowMs - older.atMs <= MAX_WINDOW_MS ? older : null;
        Map<String, UsageReport.TopicUsage> topics = new TreeMap<>();
        Map<String, Set<Integer>> countedBy = new HashMap<>();
        brokers.forEach((id, facts) -> {
            NodeFacts then = before == null ? null : before.brokers.get(id);
            Map<String, NodeFacts.TopicUsage> counted = new HashMap<>();
            if (then != null) {
                then.topics().forEach(each -> counted.put(each.topic(), each));
            }
            for (NodeFacts.TopicUsage each : facts.topics()) {
                UsageReport.Rates rates =
                        before == null ? null : rates(counted.get(each.topic()), each, nowMs - before.atMs);
                countedBy.computeIfAbsent(each.topic(), name -> new HashSet<>()).add(id);
                topics.merge(
                        each.topic(),
                        new UsageReport.TopicUsage(
                                each.topic(), each.leaderRecords(), each.leaderBytes(), each.bytes(), rates, 0),
                        UsageMeter::sum);
            }
        });
        return new UsageReport(
                image.brokers().stream().allMatch(broker -> brokers.containsKey(broker.id()))
                        && brokers.values().stream().noneMatch(NodeFacts::more),
                brokers.entrySet().stream()
                        .map(each -> new UsageReport.BrokerSpace(
                                each.getKey(), each.getValue().directories(), trouble(each.getValue())))
                        .toList(),
                false,
                topics.values().stream()
                        .map(sums -> withUnknown(
                                sums, image.topic(sums.name()), countedBy.getOrDefault(sums.name(), Set.of())))
                        .toList());
    }

    private static UsageReport.TopicUsage withUnknown(
            UsageReport.TopicUsage sums, @Nullable TopicView topic, Set<Integer> countedBy) {
        List<PartitionView> partitions = topic == null ? List.of() : topic.partitions();
        int unknown = (int) partitions.stream()
                .filter(each -> !countedBy.contains(each.leader()))
                .count();
        return unknown == partitions.size()
                ? new UsageReport.TopicUsage(sums.name(), -1, -1, sums.replicatedBytes(), null, unknown)
                : new UsageReport.TopicUsage(
                        sums.name(), sums.records(), sums.bytes(), sums.replicatedBytes(), sums.rates(), unknown);
    }

    private static @Nullable String trouble(NodeFacts facts) {
        List<Condition> conditions = facts.conditions();
        if (!conditions.isEmpty()) {
            return conditions.stream().map(Condition::text).collect(Collectors.joining("; "));
        }
        NodeHealth health = facts.health();
        if (!health.has(BrokerCondition.WELL)) {
            return BrokerCondition.named(health.condition()).clause();
        }
        List<String> leaders =
                health.cannotFetchFrom().stream().map(String::valueOf).toList();
        return leaders.isEmpty()
                ? null
                : "it cannot fetch from " + (leaders.size() == 1 ? "broker " : "brokers ") + String.join(", ", leaders);
    }

    /** Null if the counters are new, or have begun again. */
    private static UsageReport.@Nullable Rates rates(
            NodeFacts.@Nullable TopicUsage then, NodeFacts.TopicUsage now, long ms) {
        if (then == null || now.bytesIn() < then.bytesIn() || now.bytesOut() < then.bytesOut()) {
            return null;
        }
        return new UsageReport.Rates(
                (now.recordsIn() - then.recordsIn()) * 1000.0 / ms,
                (now.bytesIn() - then.bytesIn()) * 1000.0 / ms,
                (now.bytesOut() - then.bytesOut()) * 1000.0 / ms);
    }

    private static UsageReport.TopicUsage sum(UsageReport.TopicUsage one, UsageReport.TopicUsage other) {
        UsageReport.Rates a = one.rates();
        UsageReport.Rates b = other.rates();
        return new UsageReport.TopicUsage(
                one.name(),
                one.records() + other.records(),
                one.bytes() + other.bytes(),
                one.replicatedBytes() + other.replicatedBytes(),
                a == null || b == null
                        ? null
                        : new UsageReport.Rates(
                                a.recordsIn() + b.recordsIn(), a.bytesIn() + b.bytesIn(), a.bytesOut() + b.bytesOut()),
                0);
    }
}
