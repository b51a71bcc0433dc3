package io.highwater.broker.observe.lint;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.TopicAcks;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/**
 * Looks for what makes records less safe than they could be. Pure; costs a look at each partition.
 */
public final class DurabilityLint {
    private static final String WARNING = "warning";
    private static final String INFO = "info";
    private static final int ENOUGH_COPIES = 3;

    private final ClusterImage image;
    private final TopicSettings settings;
    private final Map<String, TopicAcks> acks;
    private final long nowMs;
    private final int brokers;
    private final List<LintFinding> findings = new ArrayList<>();

    /** @param acks by topic */
    public DurabilityLint(ClusterImage image, TopicSettings settings, Map<String, TopicAcks> acks, long nowMs) {
        this.image = image;
        this.settings = settings;
        this.acks = acks;
        this.nowMs = nowMs;
        this.brokers = image.brokers().size();
    }

    /** Those about the cluster first, then by topic. */
    public List<LintFinding> findings() {
        if (brokers == 0) {
            return List.of();
        }
        if (brokers == 1) {
            find(
                    LintRule.ONE_BROKER,
                    INFO,
                    null,
                    "there is one broker: what its disk loses is lost",
                    "run three brokers");
        }
        racks();
        for (String topic : new TreeSet<>(image.topicNames())) {
            TopicView view = image.topic(topic);
            if (view != null && !view.partitions().isEmpty()) {
                topic(view);
            }
        }
        return List.copyOf(findings);
    }

    private void topic(TopicView topic) {
        String name = topic.name();
        NavigableSet<Integer> counts = new TreeSet<>();
        topic.partitions().forEach(partition -> counts.add(copiesOf(partition)));
        int copies = counts.first();
        // The minimum ISR means nothing to a partition with one copy.
        int replicated = Objects.requireNonNullElse(counts.higher(1), 1);
        int minInSync = settings.minInsyncReplicas(image, name);
        boolean internal = Topic.isInternal(name);
        if (copies == 1 && brokers > 1) {
            find(
                    internal ? LintRule.INTERNAL_REPLICATION : LintRule.ONE_COPY,
                    WARNING,
                    name,
                    "topic " + name + " has one copy" + where(topic, 1)
                            + ": it is gone while its broker is down, and lost with its disk",
                    internal
                            ? "kafka-reassign-partitions to brokers of your choice, three of them"
                            : "highwater apply with a replication.factor of " + Math.min(ENOUGH_COPIES, brokers)
                                    + " for it");
        } else if (internal && copies < Math.min(ENOUGH_COPIES, brokers)) {
            find(
                    LintRule.INTERNAL_REPLICATION,
                    WARNING,
                    name,
                    "topic " + name + " has " + copies + " copies" + where(topic, copies) + ", and there are " + brokers
                            + " brokers: groups and transactions hang on it",
                    "kafka-reassign-partitions to three brokers, and set its replication factor for the next cluster");
        }
        if (replicated > 1 && minInSync <= 1) {
            find(
                    LintRule.MIN_ISR_ONE,
                    WARNING,
                    name,
                    "topic " + name + " has min.insync.replicas=" + minInSync
                            + ": a write with acks=all may be acknowledged with one copy",
                    alter(name, "min.insync.replicas=2"));
        } else if (replicated > 1 && minInSync >= replicated) {
            find(
                    LintRule.MIN_ISR_ALL,
                    WARNING,
                    name,
                    "topic " + name + " has min.insync.replicas=" + minInSync + " and " + replicated + " copies"
                            + where(topic, replicated) + ": writes with acks=all are refused while one broker is down",
                    replicated > 2 ? alter(name, "min.insync.replicas=" + (replicated - 1)) : "give it a third copy");
        }
        if (settings.electsUncleanly(image, name)) {
            find(
                    LintRule.UNCLEAN_ELECTION,
                    WARNING,
                    name,
                    "topic " + name
                            + " has unclean.leader.election.enable=true: a replica that misses committed records may"
                            + " lead",
                    alter(name, "unclean.leader.election.enable=false"));
        }
        acks(name);
    }

    /** Without the replicas that a move is adding. */
    public static int copiesOf(PartitionView partition) {
        return partition.replicas().size() - partition.addingReplicas().size();
    }

    /** Empty if all partitions have so many copies. */
    private static String where(TopicView topic, int copies) {
        int all = topic.partitions().size();
        long some = topic.partitions().stream()
                .filter(each -> copiesOf(each) == copies)
                .count();
        return some == all ? "" : " in " + some + " of its " + all + " partitions";
    }

    private void acks(String name) {
        TopicAcks seen = acks.get(name);
        if (seen == null) {
            return;
        }
        if (seen.noneAtMs() > nowMs - TopicAcks.REMEMBERED_MS) {
            find(
                    LintRule.ACKS_NONE,
                    WARNING,
                    name,
                    "producers write to topic " + name + " with acks=0: they never learn of records that are lost",
                    "set acks=all in the producers");
        }
        if (seen.leaderAtMs() > nowMs - TopicAcks.REMEMBERED_MS) {
            find(
                    LintRule.ACKS_LEADER,
                    WARNING,
                    name,
                    "producers write to topic " + name
                            + " with acks=1: acknowledged records are lost with a leader that dies before they are"
                            + " copied",
                    "set acks=all in the producers");
        }
    }

    private void racks() {
        if (brokers == 1) {
            return;
        }
        Set<String> racks = new TreeSet<>();
        boolean unset = false;
        for (BrokerView broker : image.brokers()) {
            String rack = broker.rack();
            if (rack == null) {
                unset = true;
            } else {
                racks.add(rack);
            }
        }
        if (racks.isEmpty()) {
            find(
                    LintRule.RACKS,
                    INFO,
                    null,
                    "no broker says which rack it is in: all copies may be behind one switch or in one zone",
                    "set broker.rack");
        } else if (unset || racks.size() == 1) {
            find(
                    LintRule.RACKS,
                    WARNING,
                    null,
                    unset
                            ? "some brokers have a rack and some do not: copies are not spread over racks"
                            : "all brokers are in rack " + racks.iterator().next()
                                    + ": copies cannot be spread over racks",
                    "set broker.rack to where each broker is");
        }
    }

    private void find(LintRule rule, String severity, @Nullable String topic, String text, String fix) {
        findings.add(new LintFinding(rule.label(), severity, topic, text, fix));
    }

    private static String alter(String topic, String setting) {
        return "kafka-configs --alter --topic " + topic + " --add-config " + setting;
    }
}
