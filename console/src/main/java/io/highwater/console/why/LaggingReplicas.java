package io.highwater.console.why;

import io.highwater.broker.inspection.BrokerCondition;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.observe.status.NodeFactSource;
import io.highwater.broker.observe.status.PartitionWaits;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.FollowerView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * How far the replicas that are out of sync are behind, whether they gain, and what limits them. Those of one broker
 * with the same limit share a finding. A fenced broker has none: that it is fenced says all. Pure.
 */
final class LaggingReplicas {
    /** In one finding, the farthest behind first. */
    private static final int MAX_LISTED = 6;

    private static final int MAX_FINDINGS = 20;

    private final Evidence evidence;
    private final PartitionWaits waits;

    private enum Reason {
        DIRECTORY_OFFLINE,
        LINK_BROKEN,
        UNWELL,
        CAUGHT_UP,
        THROTTLED,
        FETCHING,
        NOT_FETCHING
    }

    private record Limit(int broker, Reason reason, String sentence) {}

    /** @param records -1 if the leader does not know */
    private record Lag(PartitionName partition, long records, String trend) {
        String phrase() {
            return Sentences.count(records, "record") + " of " + partition + trend;
        }
    }

    LaggingReplicas(Evidence evidence) {
        this.evidence = evidence;
        this.waits = new PartitionWaits(evidence.image(), evidence.leaders());
    }

    /** Of the partitions whose leaders have answered. */
    List<Finding> of(List<PartitionView> partitions, Function<PartitionView, List<Integer>> outOfSync) {
        Map<Limit, List<Lag>> byLimit =
                new TreeMap<>(Comparator.comparingInt(Limit::broker).thenComparing(Limit::sentence));
        int unlisted = 0;
        Set<Integer> dead = evidence.nodes().dead();
        for (PartitionView partition : partitions) {
            PartitionName name = Evidence.name(partition);
            ReplicaState leader = evidence.leaders().get(name);
            List<Integer> out = outOfSync.apply(partition).stream()
                    .filter(id -> waits.isRunning(id) && !dead.contains(id))
                    .toList();
            unlisted += out.size();
            if (leader != null) {
                leader.followers().stream()
                        .filter(each -> out.contains(each.replicaId()))
                        .forEachOrdered(each -> byLimit.computeIfAbsent(
                                        limit(partition, leader, each), key -> new ArrayList<>())
                                .add(new Lag(name, lag(leader, each), PartitionWaits.trend(each))));
            }
        }
        List<Finding> findings = new ArrayList<>();
        for (var each : byLimit.entrySet().stream().limit(MAX_FINDINGS).toList()) {
            findings.add(finding(each.getKey(), each.getValue()));
            unlisted -= each.getValue().size();
        }
        if (unlisted > 0 && !findings.isEmpty()) {
            findings.add(Finding.fact(
                    Cause.REPLICA_BEHIND,
                    "The lag of " + Sentences.count(unlisted, "more replica") + " is not in this answer."));
        }
        return findings;
    }

    /** The leader knows only the last fetch, and a follower that seems to lack nothing may have lost records since. */
    private static long lag(ReplicaState leader, FollowerView follower) {
        long records = leader.lag(follower);
        return records == 0 && !fetches(follower) ? -1 : records;
    }

    private static boolean fetches(FollowerView follower) {
        return follower.silentMs() >= 0 && follower.silentMs() < NodeFactSource.SILENT_FOLLOWER_MS;
    }

    private static Finding finding(Limit limit, List<Lag> lags) {
        List<String> known = lags.stream()
                .filter(each -> each.records >= 0)
                .sorted(Comparator.comparingLong(Lag::records).reversed())
                .map(Lag::phrase)
                .toList();
        List<PartitionName> unknown = lags.stream()
                .filter(each -> each.records < 0)
                .map(Lag::partition)
                .toList();
        String listed = String.join(", ", known.subList(0, Math.min(MAX_LISTED, known.size())))
                + (known.size() > MAX_LISTED
                        ? ", and no more than that of " + Sentences.count(known.size() - MAX_LISTED, "other partition")
                        : "");
        return Finding.fact(
                        Cause.REPLICA_BEHIND,
                        "Broker " + limit.broker + (known.isEmpty() ? " is out of sync" : " lacks " + listed) + ". "
                                + limit.sentence
                                + (unknown.isEmpty()
                                        ? ""
                                        : " Its lag in " + Sentences.names(unknown)
                                                + " is not known until it fetches from the present leader."))
                .about(List.of(limit.broker))
                .with(Merge.byExampleOfBrokers(limit.reason));
    }

    private Limit limit(PartitionView partition, ReplicaState leader, FollowerView follower) {
        int id = follower.replicaId();
        NodeFacts facts = evidence.nodes().facts().get(id);
        NodeHealth health = facts == null ? null : facts.health();
        if (waits.lacksDirectory(id, partition)) {
            return new Limit(id, Reason.DIRECTORY_OFFLINE, "It does not gain, because their log directory is offline.");
        } else if (health != null && health.cannotFetchFrom().contains(partition.leader())) {
            return new Limit(
                    id,
                    Reason.LINK_BROKEN,
                    "It does not gain, because it cannot fetch from broker " + partition.leader() + ".");
        } else if (health != null && !health.has(BrokerCondition.WELL) && !health.has(BrokerCondition.HANDED_OVER)) {
            return new Limit(
                    id,
                    Reason.UNWELL,
                    "It is held back because "
                            + BrokerCondition.named(health.condition()).clause() + ".");
        }
        boolean fetches = fetches(follower);
        if (fetches && follower.logEndOffset() >= leader.highWatermark()) {
            return new Limit(id, Reason.CAUGHT_UP, "It has all committed records, and waits to be taken into the ISR.");
        }
        return waits.throttle(id, partition)
                .map(text -> new Limit(id, Reason.THROTTLED, "It is " + text + "."))
                .orElse(
                        fetches
                                ? new Limit(
                                        id,
                                        Reason.FETCHING,
                                        "It fetches, and is not throttled. If it gains too slowly, look at its disk and its network.")
                                : new Limit(id, Reason.NOT_FETCHING, "It has not fetched these lately: see its log."));
    }
}
