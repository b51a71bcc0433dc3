package io.highwater.broker.metrics;

import io.highwater.broker.metrics.Dialects.Dialect;
import io.highwater.broker.metrics.GroupSample.Offset;
import io.highwater.coordination.runtime.CoordinatorMetric;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** The groups of this coordinator. Each group is in the metrics of one broker only, so they can be added up. */
public final class GroupMetrics implements SeriesSource {
    private static final String MANAGER = "kafka_coordinator_group_groupmetadatamanager_";
    private static final String EXPORTER = "kafka_consumergroup_";
    private static final String GROUP = "consumergroup";
    private static final double MS_PER_SECOND = 1e3;

    /** On the heap, for a group or an offset. Their names are those of the coordinator. */
    private static final int BYTES_OF_SAMPLE = 56;

    /** Metrics of the older registry, which are 0 before there is a group. */
    private static final List<String> COUNTS = List.of(
            "NumGroups",
            "NumOffsets",
            "NumGroupsStable",
            "NumGroupsPreparingRebalance",
            "NumGroupsCompletingRebalance",
            "NumGroupsEmpty",
            "NumGroupsDead");

    private final View view;

    /** The source of the metrics. All methods may be slow. */
    public interface View {
        /** Counts by the names of {@code GroupMetadataManager}. */
        Collection<CoordinatorMetric> counts();

        /** The metrics of the coordinator. */
        Collection<CoordinatorMetric> measurements();

        /** The groups; empty if the coordinator does not list them all. */
        Optional<List<GroupSample>> groups();
    }

    /** @param view called at each scrape */
    public GroupMetrics(View view) {
        this.view = view;
    }

    @Override
    public void writeTo(SeriesWriter out) {
        writeCounts(out);
        CoordinatorSeries.write(out, "group-coordinator-metrics", view.measurements());
        if (out.isForMBeans()) {
            return;
        }
        Optional<List<GroupSample>> listed = view.groups();
        List<GroupSample> groups = listed.orElse(List.of());
        out.gauge(
                        "highwater_consumergroup_unknown_lags",
                        "Groups whose lag is not known in all partitions; 1 if the coordinator has not listed its groups")
                .sample(
                        listed.isEmpty()
                                ? 1
                                : groups.stream()
                                        .filter(group -> !hasAllLags(group))
                                        .count());
        out.keep(groups.stream()
                .mapToLong(group -> (1L + group.offsets().size()) * BYTES_OF_SAMPLE)
                .sum());
        writeLags(out, groups);
        if (out.dialects().has(Dialect.KE)) {
            writeExporterNames(out, groups);
        }
        if (out.dialects().has(Dialect.RP)) {
            writeRedpandaNames(out, groups);
        }
    }

    private void writeCounts(SeriesWriter out) {
        Map<String, Double> counts = new TreeMap<>();
        COUNTS.forEach(name -> counts.put(name, 0.0));
        view.counts().forEach(each -> counts.put(each.name(), each.value()));
        counts.forEach((name, value) -> out.gauge(
                        MANAGER + name.toLowerCase(Locale.ROOT),
                        name.equals("NumOffsets")
                                ? "Committed offsets of groups whose coordinator is here"
                                : "Groups of the classic protocol whose coordinator is here, by state")
                .sample(value));
    }

    private static void writeLags(SeriesWriter out, List<GroupSample> groups) {
        out.gauge(
                "highwater_consumergroup_lag_seconds",
                "Age of the first committed record that a group has not committed as read, 0 if there is none");
        each(out, groups, offset -> offset.lagMs() < 0 ? Double.NaN : offset.lagMs() / MS_PER_SECOND);
        out.gauge("highwater_consumergroup_max_lag_seconds", "Largest lag of a group in any partition");
        for (GroupSample group : groups) {
            long lagMs = group.offsets().stream().mapToLong(Offset::lagMs).max().orElse(-1);
            // 0 would say that a group has read everything, although its lag only has no known age.
            if (hasSum(out, group)
                    && (lagMs > 0 || (lagMs == 0 && group.offsets().stream().noneMatch(GroupMetrics::lacksAge)))) {
                out.sample(lagMs / MS_PER_SECOND, GROUP, group.id());
            }
        }
        out.gauge("highwater_consumergroup_total_lag_records", "Sum of the lags of a group in all partitions");
        withLag(out, groups).forEach(group -> out.sample(totalLag(group), GROUP, group.id()));
    }

    private static boolean lacksAge(Offset offset) {
        return offset.lagRecords() > 0 && offset.lagMs() < 0;
    }

    private static boolean hasAllLags(GroupSample group) {
        return group.isWhole() && group.offsets().stream().allMatch(offset -> offset.lagRecords() >= 0);
    }

    /** A sum that lacks a part would be too low. */
    private static boolean hasSum(SeriesWriter out, GroupSample group) {
        return !group.offsets().isEmpty() && hasAllLags(group) && showsAll(out, group);
    }

    private static boolean showsAll(SeriesWriter out, GroupSample group) {
        return group.offsets().stream().allMatch(offset -> out.shows(offset.topic()));
    }

    private static List<GroupSample> withLag(SeriesWriter out, List<GroupSample> groups) {
        return groups.stream().filter(group -> hasSum(out, group)).toList();
    }

    private static long totalLag(GroupSample group) {
        return group.offsets().stream().mapToLong(Offset::lagRecords).sum();
    }

    private static void writeExporterNames(SeriesWriter out, List<GroupSample> groups) {
        out.gauge(EXPORTER + "current_offset", "Next offset that a group will read");
        each(out, groups, Offset::committed);
        out.gauge(
                EXPORTER + "lag",
                "Records from the group's offset to the high watermark, without deleted ones; never negative");
        each(out, groups, offset -> offset.lagRecords() < 0 ? Double.NaN : offset.lagRecords());
        out.gauge(EXPORTER + "current_offset_sum", "Sum of the offsets of a group in a topic");
        sums(out, groups, Offset::committed);
        out.gauge(EXPORTER + "lag_sum", "Sum of the lags of a group in a topic");
        sums(out, groups, Offset::lagRecords);
        out.gauge(EXPORTER + "members", "Members of a group; one without keeps its lag");
        withMembers(groups).forEach(group -> out.sample((long) group.members(), GROUP, group.id()));
    }

    private static List<GroupSample> withMembers(List<GroupSample> groups) {
        return groups.stream().filter(group -> group.members() >= 0).toList();
    }

    private static void each(SeriesWriter out, List<GroupSample> groups, ToDoubleFunction<Offset> value) {
        for (GroupSample group : groups) {
            for (Offset offset : group.offsets()) {
                double known = value.applyAsDouble(offset);
                if (!Double.isNaN(known)) {
                    out.sample(
                            known,
                            GROUP,
                            group.id(),
                            "topic",
                            offset.topic(),
                            "partition",
                            Integer.toString(offset.partition()));
                }
            }
        }
    }

    /** @param value negative if it is not known */
    private static void sums(SeriesWriter out, List<GroupSample> groups, ToLongFunction<Offset> value) {
        for (GroupSample group : groups) {
            Map<String, Long> byTopic = new TreeMap<>();
            group.offsets()
                    .forEach(offset -> byTopic.merge(
                            offset.topic(),
                            value.applyAsLong(offset),
                            (sum, more) -> Math.min(sum, more) < 0 ? -1 : sum + more));
            byTopic.values().removeIf(sum -> sum < 0 || !group.isWhole());
            byTopic.forEach((topic, sum) -> out.sample(sum, GROUP, group.id(), "topic", topic));
        }
    }

    private static void writeRedpandaNames(SeriesWriter out, List<GroupSample> groups) {
        String prefix = "redpanda_kafka_consumer_group_";
        out.gauge(prefix + "committed_offset", "Next offset that a group will read");
        for (GroupSample group : groups) {
            for (Offset offset : group.offsets()) {
                out.sample(
                        offset.committed(),
                        "redpanda_group",
                        group.id(),
                        "redpanda_topic",
                        offset.topic(),
                        "redpanda_partition",
                        Integer.toString(offset.partition()));
            }
        }
        ofGroups(out, withLag(out, groups), prefix + "lag_sum", "Sum of the lags of a group", GroupMetrics::totalLag);
        ofGroups(
                out,
                withLag(out, groups),
                prefix + "lag_max",
                "Largest lag of a group",
                group -> group.offsets().stream()
                        .mapToLong(Offset::lagRecords)
                        .max()
                        .orElse(0));
        ofGroups(out, withMembers(groups), prefix + "consumers", "Members of a group", GroupSample::members);
        ofGroups(
                out,
                groups.stream()
                        .filter(group -> group.isWhole() && showsAll(out, group))
                        .toList(),
                prefix + "topics",
                "Topics that a group has offsets of",
                group -> group.offsets().stream().map(Offset::topic).distinct().count());
    }

    private static void ofGroups(
            SeriesWriter out, List<GroupSample> groups, String name, String help, ToLongFunction<GroupSample> value) {
        out.gauge(name, help);
        groups.forEach(group -> out.sample(value.applyAsLong(group), "redpanda_group", group.id()));
    }
}
