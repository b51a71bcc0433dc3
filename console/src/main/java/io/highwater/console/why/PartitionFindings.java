package io.highwater.console.why;

import io.highwater.broker.inspection.BrokerCondition;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.RemoteState;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.PartitionView;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What keeps some partitions from being read or written, with one sentence for each cause, the worst first. Pure. */
final class PartitionFindings {
    private final Evidence evidence;
    private final PartitionAccess access;
    private final List<PartitionView> partitions;
    private final List<Finding> findings = new ArrayList<>();

    PartitionFindings(Evidence evidence, List<PartitionView> partitions) {
        this.evidence = evidence;
        this.access = new PartitionAccess(evidence);
        this.partitions = partitions;
    }

    /** All causes. Once. */
    List<Finding> all() {
        addUnavailable();
        addRefusedWrites();
        addWaitingWrites();
        addUnreadable();
        addTransaction();
        addUnderReplicated();
        findings.addAll(new LaggingReplicas(evidence).of(partitions, this::outOfSync));
        return findings;
    }

    /** Those that stop a consumer. Once. */
    List<Finding> ofReading() {
        addUnavailable();
        addUnreadable();
        return findings;
    }

    /** Those that stop a write with acks=all. Once. */
    List<Finding> ofWriting() {
        addUnavailable();
        addRefusedWrites();
        addWaitingWrites();
        return findings;
    }

    private void addUnavailable() {
        List<PartitionView> leaderless = where(partition -> partition.leader() == PartitionView.NO_LEADER);
        add(
                Cause.PARTITION_OFFLINE,
                leaderless,
                names -> Sentences.partitions(names) + " cannot be read or written: no replica on "
                        + brokers(leaderless, PartitionView::replicas) + " can lead.");
        List<PartitionView> lost = where(partition -> evidence.lost().containsKey(Evidence.name(partition)));
        add(
                Cause.PARTITION_OFFLINE,
                lost,
                names -> Sentences.partitions(names)
                        + " cannot be read or written: the leader's replica on " + leaders(lost)
                        + " is offline. The broker's log has the cause.");
        List<PartitionView> stranded = where(access::isStranded);
        add(
                Cause.LEADER_SILENT,
                stranded,
                names -> Sentences.partitions(names) + " " + Sentences.be(names) + " led by " + leaders(stranded)
                        + ", from which no answer comes"
                        + (isAskerCutOff()
                                ? ". Node " + evidence.nodes().self() + " is cut off, so others may still use "
                                        + (names.size() == 1 ? "it." : "them.")
                                : ", and no other leader can be elected."));
    }

    private void addRefusedWrites() {
        List<PartitionView> full = where(partition -> evidence.full().containsKey(Evidence.name(partition)));
        add(
                Cause.DISK_FULL,
                full,
                names -> Sentences.partitions(names) + " cannot be written: the leader's disk on " + leaders(full)
                        + " is full.");
        List<PartitionView> below = where(access::isUnderMinIsr);
        add(
                Cause.UNDER_MIN_ISR,
                below,
                names -> "In " + Sentences.names(names) + " the replicas on " + brokers(below, this::outOfSync)
                        + " are out of sync; writes with acks=all are refused." + hidden(below)
                        + brokenLinks(below, this::outOfSync));
    }

    private String hidden(List<PartitionView> below) {
        long records = below.stream()
                .flatMap(each -> Stream.ofNullable(evidence.leaders().get(Evidence.name(each))))
                .mapToLong(state -> state.logEndOffset() - state.highWatermark())
                .sum();
        return records == 0
                ? ""
                : " Until they are back, consumers do not get the last " + Sentences.count(records, "record")
                        + ". Retention stops at the high watermark too.";
    }

    private void addWaitingWrites() {
        List<PartitionView> unreached = where(partition -> !awaited(partition).isEmpty()
                && awaited(partition).stream().allMatch(id -> access.cannotFetch(id, partition)));
        add(
                Cause.WRITES_WAIT,
                unreached,
                names -> "In " + Sentences.names(names) + ", writes with acks=all wait for replicas that cannot fetch"
                        + " from their leader on " + leaders(unreached) + ".");
        List<PartitionView> waiting =
                where(partition -> awaited(partition).stream().anyMatch(id -> !access.cannotFetch(id, partition)));
        add(
                Cause.WRITES_WAIT,
                waiting,
                names -> "In " + Sentences.names(names) + ", writes with acks=all wait for the replicas on "
                        + brokers(waiting, this::awaited)
                        + (evidence.nodes().dead().containsAll(brokerIds(waiting, this::awaited))
                                ? ", which stay in the ISR until there is a controller."
                                : ", which are in the ISR but lag."));
    }

    /** A sentence, after a space, if any of those replicas is missing because it does not reach its leader. */
    private String brokenLinks(List<PartitionView> found, Function<PartitionView, List<Integer>> missing) {
        List<PartitionView> unreached = found.stream()
                .filter(partition ->
                        missing.apply(partition).stream().anyMatch(id -> access.cannotFetch(id, partition)))
                .toList();
        return unreached.isEmpty() ? "" : " Followers cannot fetch from the leader on " + leaders(unreached) + ".";
    }

    private List<Integer> awaited(PartitionView partition) {
        return Stream.concat(access.slow(partition), access.late(partition).stream())
                .toList();
    }

    private void addUnreadable() {
        add(
                Cause.RECORDS_DAMAGED,
                where(access::isDamaged),
                names -> "The leader has damaged records in " + Sentences.names(names)
                        + "; readers stop there until they are repaired.");
        List<PartitionView> failing = led(state -> tieringProblem(state) != null);
        add(
                Cause.TIERING_FAILED,
                failing,
                names -> "Tiered storage fails for " + Sentences.names(names) + ". "
                        + tieringProblem(evidence.leaders().get(names.get(0))) + ".");
    }

    private static @Nullable String tieringProblem(@Nullable ReplicaState state) {
        RemoteState remote = state == null ? null : state.remote();
        return remote == null ? null : remote.problem();
    }

    private void addTransaction() {
        PartitionName oldestIn = null;
        Evidence.LongTransaction oldest = null;
        var byWeight = Comparator.comparing(Evidence.LongTransaction::hangs)
                .thenComparingLong(Evidence.LongTransaction::ageMs);
        for (PartitionView partition : partitions) {
            Evidence.LongTransaction open = evidence.longTransaction(Evidence.name(partition));
            if (open != null && (oldest == null || byWeight.compare(open, oldest) > 0)) {
                oldest = open;
                oldestIn = Evidence.name(partition);
            }
        }
        if (oldest != null) {
            findings.add(new Finding(
                    Cause.OPEN_TRANSACTION,
                    oldest.hangs(),
                    null,
                    Sentences.of(oldest.phrase() + " has been open for " + Phrases.duration(oldest.ageMs())
                                    + "; readers with read_committed stop at offset " + oldest.firstOffset() + " of "
                                    + oldestIn)
                            + " " + oldest.end()));
        }
    }

    private void addUnderReplicated() {
        List<PartitionView> found = where(partition -> partition.leader() != PartitionView.NO_LEADER
                && !outOfSync(partition).isEmpty()
                && !access.isUnderMinIsr(partition));
        if (!found.isEmpty()) {
            findings.add(new Finding(
                            Cause.UNDER_REPLICATED,
                            false,
                            null,
                            "In " + Sentences.names(names(found)) + " the replicas on "
                                    + brokers(found, this::outOfSync)
                                    + " are out of sync, so new records have fewer copies.")
                    .about(brokerIds(found, this::outOfSync)));
        }
    }

    /** By the leader's word if it has answered. A replica that a reassignment adds is not missing. */
    private List<Integer> outOfSync(PartitionView partition) {
        List<Integer> inSync = access.inSync(partition);
        List<Integer> out =
                partition.replicas().stream().filter(id -> !inSync.contains(id)).toList();
        List<Integer> missing = out.stream()
                .filter(id -> !partition.addingReplicas().contains(id))
                .toList();
        return missing.isEmpty() && access.isUnderMinIsr(partition) ? out : missing;
    }

    private boolean isAskerCutOff() {
        return evidence.nodes()
                .saying(each -> each.has(BrokerCondition.CUT_OFF))
                .contains(evidence.nodes().self());
    }

    private List<PartitionView> where(Predicate<PartitionView> concerns) {
        return partitions.stream().filter(concerns).toList();
    }

    private List<PartitionView> led(Predicate<ReplicaState> concerns) {
        return where(partition -> {
            ReplicaState state = evidence.leaders().get(Evidence.name(partition));
            return state != null && concerns.test(state);
        });
    }

    private void add(Cause cause, List<PartitionView> found, Function<List<PartitionName>, String> sentence) {
        if (!found.isEmpty()) {
            findings.add(new Finding(cause, true, null, sentence.apply(names(found))));
        }
    }

    /** Those of users come before Kafka's own. */
    private static List<PartitionName> names(List<PartitionView> found) {
        return found.stream()
                .map(Evidence::name)
                .sorted(Comparator.comparing(
                                (PartitionName name) -> name.topic().startsWith("__"))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    private static String leaders(List<PartitionView> found) {
        return brokers(found, partition -> List.of(partition.leader()));
    }

    private static String brokers(List<PartitionView> found, Function<PartitionView, List<Integer>> ids) {
        return Sentences.brokers(brokerIds(found, ids));
    }

    private static List<Integer> brokerIds(List<PartitionView> found, Function<PartitionView, List<Integer>> ids) {
        return found.stream().map(ids).flatMap(List::stream).distinct().sorted().toList();
    }
}
