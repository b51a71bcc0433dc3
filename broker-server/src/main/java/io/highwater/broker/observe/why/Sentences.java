package io.highwater.broker.observe.why;

import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.observe.why.WhyReport.Finding;
import io.highwater.controlplane.PartitionView;
import io.highwater.coordination.history.Phrases;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Words that answers about groups and about topics share. */
final class Sentences {
    private Sentences() {}

    /** "1 record", "12,345 records". */
    static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /** A clause as a sentence. */
    static String of(String clause) {
        return clause.isEmpty() ? "" : Character.toUpperCase(clause.charAt(0)) + clause.substring(1) + ".";
    }

    static String member(GroupMember member) {
        return "member " + Phrases.quoted(member.clientId()) + " on " + member.host();
    }

    static String names(Collection<?> items) {
        return Phrases.list(items.stream().map(Object::toString).toList());
    }

    /** "broker 3", "brokers 2 and 3". */
    static String brokers(Collection<Integer> ids) {
        return (ids.size() == 1 ? "broker " : "brokers ") + names(ids);
    }

    /** Adds findings if some of these partitions have no leader, or one without a working replica. */
    static void addOffline(Evidence evidence, Collection<PartitionName> partitions, List<Finding> findings) {
        addStalledDisks(evidence, partitions, findings);
        addLeaderless(evidence, partitions, findings);
        List<PartitionName> lost =
                partitions.stream().filter(evidence.lost()::containsKey).toList();
        if (!lost.isEmpty()) {
            findings.add(new Finding(
                    "PARTITION_OFFLINE",
                    true,
                    null,
                    partitions(lost) + " cannot be read or written: the leader's replica on "
                            + brokersOf(lost, evidence.lost()) + " is offline. The broker's log has the cause."));
        }
    }

    /** "Partition a-0", "Partitions a-0 and a-1". */
    static String partitions(Collection<PartitionName> names) {
        return (names.size() == 1 ? "Partition " : "Partitions ") + names(names);
    }

    static String brokersOf(Collection<PartitionName> names, Map<PartitionName, Integer> brokers) {
        return brokers(names.stream()
                .map(brokers::get)
                .filter(Objects::nonNull)
                .distinct()
                .sorted()
                .toList());
    }

    private static void addLeaderless(Evidence evidence, Collection<PartitionName> partitions, List<Finding> findings) {
        List<PartitionName> offline =
                partitions.stream().filter(evidence::isOffline).toList();
        if (offline.isEmpty()) {
            return;
        }
        List<Integer> replicas = offline.stream()
                .map(name -> evidence.image().partition(name.topic(), name.partition()))
                .filter(Objects::nonNull)
                .map(PartitionView::replicas)
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .toList();
        findings.add(new Finding(
                "PARTITION_OFFLINE",
                true,
                null,
                partitions(offline) + " cannot be read or written: no replica on " + brokers(replicas) + " can lead."));
    }

    /** A broker whose disk hangs holds back all partitions in whose ISR it is, on whichever disk. */
    private static void addStalledDisks(Evidence evidence, Collection<PartitionName> names, List<Finding> findings) {
        List<PartitionView> partitions = names.stream()
                .map(name -> evidence.image().partition(name.topic(), name.partition()))
                .filter(Objects::nonNull)
                .toList();
        evidence.stalled().forEach((broker, disks) -> {
            if (!disks.isEmpty() && partitions.stream().anyMatch(each -> each.assignedTo(broker))) {
                boolean holds = partitions.stream()
                        .anyMatch(each -> each.inSyncReplicas().contains(broker));
                findings.add(new Finding(
                        "DISK_STALLED",
                        holds,
                        null,
                        "On broker " + broker + ", " + String.join(", and ", disks)
                                + (holds ? "; writes can wait for it." : "; other brokers have taken over.")));
            }
        });
    }
}
