package io.highwater.broker.observe.why;

import static io.highwater.broker.observe.why.Sentences.count;
import static io.highwater.coordination.history.Phrases.duration;
import static io.highwater.coordination.history.Phrases.quoted;

import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.RemoteState;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.observe.why.Evidence.Coordinated;
import io.highwater.broker.observe.why.Evidence.LongTransaction;
import io.highwater.broker.observe.why.WhyReport.Finding;
import io.highwater.coordination.history.GroupCause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The answer about one topic: what keeps it from being written and read, and how its groups do. Pure. */
final class TopicDiagnosis {
    /** More groups get no sentence; those in trouble come first. */
    private static final int MAX_GROUPS = 5;

    private final Evidence evidence;
    private final String topic;
    private final List<PartitionName> partitions;
    private final List<Finding> findings = new ArrayList<>();

    private TopicDiagnosis(Evidence evidence, String topic) {
        this.evidence = evidence;
        this.topic = topic;
        this.partitions = Evidence.partitions(evidence.image(), topic);
    }

    /** Null if there is no such topic. */
    static @Nullable WhyReport of(Evidence evidence, String topic) {
        return evidence.image().topic(topic) == null ? null : new TopicDiagnosis(evidence, topic).report();
    }

    /** A group with only what concerns one topic. */
    static GroupDetails within(GroupDetails details, String topic) {
        CoordinatedGroup group = details.group();
        return new GroupDetails(
                new CoordinatedGroup(
                        group.id(),
                        group.type(),
                        group.state(),
                        group.members(),
                        group.committed().stream()
                                .filter(each -> each.topic().equals(topic))
                                .toList()),
                details.topics().stream().filter(topic::equals).toList(),
                details.members(),
                details.rebalance(),
                details.holdUps(),
                details.status(),
                details.pendingOffsets());
    }

    private WhyReport report() {
        Sentences.addOffline(evidence, partitions, findings);
        addFullDisks();
        addReplication("UNDER_MIN_ISR", ReplicaState::isUnderMinIsr, "writes with acks=all are refused");
        addReplication(
                "UNDER_REPLICATED", state -> state.isUnderReplicated() && !state.isUnderMinIsr(), "writes go on");
        addDamage();
        addTiering();
        addTransaction();
        boolean isWell = findings.isEmpty() && evidence.gaps().isEmpty();
        List<Coordinated> groups = evidence.groups();
        List<GroupEventReport> events = new ArrayList<>();
        List<Finding> ofGroups = new ArrayList<>();
        for (Coordinated each : groups) {
            GroupDiagnosis diagnosis =
                    new GroupDiagnosis(evidence, new Coordinated(each.coordinator(), within(each.details(), topic)));
            events.addAll(diagnosis.recent().events());
            ofGroups.add(finding(each.id(), diagnosis));
        }
        ofGroups.stream()
                .sorted(Comparator.comparing(finding -> !finding.trouble()))
                .limit(MAX_GROUPS)
                .forEachOrdered(findings::add);
        String summary = "Topic " + quoted(topic) + " has " + count(partitions.size(), "partition")
                + (isWell ? ", and nothing keeps it from being written or read. " : ". ")
                + readers(groups.size());
        return new WhyReport(
                summary,
                findings,
                List.copyOf(evidence.gaps().values()),
                events.stream()
                        .sorted(Comparator.comparingLong(GroupEventReport::wallMs)
                                .reversed())
                        .limit(WhyReport.MAX_EVENTS)
                        .toList());
    }

    private String readers(int groups) {
        if (groups == 0) {
            return evidence.gaps().isEmpty() ? "No group reads it." : "No group is known to read it.";
        }
        return count(groups, "group")
                + (groups == 1 ? " reads it" : " read it")
                + (groups > MAX_GROUPS ? "; here are " + MAX_GROUPS + ", those in trouble first." : ".");
    }

    /** Offline partitions have their own sentence already. */
    private static Finding finding(String id, GroupDiagnosis diagnosis) {
        String state = "Group " + quoted(id) + " " + diagnosis.state() + ".";
        return diagnosis.present().stream()
                .filter(each -> each.trouble() && !each.cause().equals("PARTITION_OFFLINE"))
                .findFirst()
                .or(() -> diagnosis.recent().findings(Set.of()).stream()
                        .filter(each -> each.cause().equals(GroupCause.RECORDS_DELETED.name()))
                        .findFirst())
                .map(each -> new Finding(each.cause(), each.trouble(), each.member(), state + " " + brief(each)))
                .orElseGet(() -> new Finding("READER", false, null, state));
    }

    /** The transaction has its own sentence already. */
    private static String brief(Finding finding) {
        return finding.cause().equals(GroupCause.OPEN_TRANSACTION.name())
                ? "It waits for an open transaction."
                : finding.text();
    }

    private void addReplication(String cause, Predicate<ReplicaState> concerns, String effect) {
        List<ReplicaState> found = leaders().stream().filter(concerns).toList();
        if (found.isEmpty()) {
            return;
        }
        List<Integer> missing = found.stream()
                .flatMap(state -> state.followers().stream()
                        .map(follower -> follower.replicaId())
                        .filter(id -> !state.inSyncReplicas().contains(id)))
                .distinct()
                .sorted()
                .toList();
        findings.add(new Finding(
                cause,
                found.get(0).isUnderMinIsr(),
                null,
                "In " + names(found) + " the replicas on " + Sentences.brokers(missing) + " are out of sync; " + effect
                        + "."));
    }

    private void addFullDisks() {
        List<PartitionName> full =
                partitions.stream().filter(evidence.full()::containsKey).toList();
        if (!full.isEmpty()) {
            findings.add(new Finding(
                    "DISK_FULL",
                    true,
                    null,
                    Sentences.partitions(full) + " cannot be written: the leader's disk on "
                            + Sentences.brokersOf(full, evidence.full()) + " is full."));
        }
    }

    private void addDamage() {
        List<ReplicaState> found =
                leaders().stream().filter(state -> !state.damaged().isEmpty()).toList();
        if (!found.isEmpty()) {
            findings.add(new Finding(
                    "RECORDS_DAMAGED",
                    true,
                    null,
                    "The leader has damaged records in " + names(found)
                            + "; readers stop there until they are repaired."));
        }
    }

    private void addTiering() {
        List<ReplicaState> found = leaders().stream()
                .filter(state -> tieringProblem(state) != null)
                .toList();
        if (!found.isEmpty()) {
            findings.add(new Finding(
                    "TIERING_FAILED",
                    true,
                    null,
                    "Tiered storage fails for " + names(found) + ". " + tieringProblem(found.get(0)) + "."));
        }
    }

    private static @Nullable String tieringProblem(ReplicaState state) {
        RemoteState remote = state.remote();
        return remote == null ? null : remote.problem();
    }

    private void addTransaction() {
        PartitionName oldestIn = null;
        LongTransaction oldest = null;
        for (PartitionName name : partitions) {
            LongTransaction open = evidence.longTransaction(name);
            if (open != null && (oldest == null || open.ageMs() > oldest.ageMs())) {
                oldest = open;
                oldestIn = name;
            }
        }
        if (oldest != null) {
            findings.add(new Finding(
                    GroupCause.OPEN_TRANSACTION.name(),
                    true,
                    null,
                    Sentences.of(oldest.phrase() + " has been open for " + duration(oldest.ageMs())
                                    + "; readers with read_committed stop at offset " + oldest.firstOffset() + " of "
                                    + oldestIn)
                            + " " + oldest.end()));
        }
    }

    private List<ReplicaState> leaders() {
        return partitions.stream()
                .map(evidence.leaders()::get)
                .filter(Objects::nonNull)
                .toList();
    }

    private static String names(List<ReplicaState> states) {
        return Sentences.names(states.stream()
                .map(state -> new PartitionName(state.topic(), state.partition()))
                .toList());
    }
}
