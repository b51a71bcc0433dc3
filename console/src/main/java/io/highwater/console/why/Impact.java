package io.highwater.console.why;

import io.highwater.broker.inspection.BrokerCondition;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/** The first sentence of an answer: what clients cannot do, and in how many partitions. Null if nothing is known. Pure. */
final class Impact {
    private final Evidence evidence;
    private final PartitionAccess access;
    private final List<PartitionView> partitions;
    private final String article;
    private final List<String> actions = new ArrayList<>();

    /** Whether an action has said which partitions "them" stands for. */
    private boolean hasNamedPartitions;

    private Impact(Evidence evidence, List<PartitionView> partitions, String article) {
        this.evidence = evidence;
        this.access = new PartitionAccess(evidence);
        this.partitions = partitions;
        this.article = article;
    }

    /** For a cluster in which controllers, brokers or partitions have trouble. */
    static @Nullable String ofCluster(Evidence evidence, List<PartitionView> partitions) {
        if (evidence.image().isUnread()) {
            return "Clients cannot read or write on node " + evidence.nodes().self()
                    + ", which waits for a quorum of controllers.";
        }
        Impact impact = new Impact(evidence, partitions, "the");
        impact.addWriting();
        impact.addReading();
        impact.addCommits();
        long unknown = impact.count(impact.access::isUnknown);
        if (impact.actions.isEmpty() && unknown > 0) {
            return "It is not known whether clients can use " + impact.share(unknown, false, "all") + ".";
        }
        if (impact.actions.isEmpty() && !evidence.nodes().hasController()) {
            impact.actions.add("create or change topics");
        }
        return impact.sentence("Clients");
    }

    static @Nullable String ofTopic(Evidence evidence, List<PartitionView> partitions) {
        Impact impact = new Impact(evidence, partitions, "its");
        impact.addWriting();
        impact.addReading();
        impact.addCommits();
        return impact.sentence("Clients");
    }

    /** @param state the partition that stores the group */
    static @Nullable String ofGroup(Evidence evidence, List<PartitionView> read, @Nullable PartitionView state) {
        Impact impact = new Impact(evidence, read, "its");
        impact.addReading();
        if (state != null && impact.access.stopsAcksAll(state)) {
            impact.actions.add("commit offsets");
        }
        return impact.sentence("The group");
    }

    /** @param acknowledged the partitions that store its acknowledgements */
    static @Nullable String ofShareGroup(
            Evidence evidence,
            List<PartitionView> read,
            @Nullable PartitionView state,
            List<PartitionView> acknowledged) {
        Impact impact = new Impact(evidence, read, "its");
        impact.addReading();
        impact.addCommits(acknowledged, "acknowledge records", "acknowledge some records");
        if (state != null && impact.access.stopsAcksAll(state)) {
            impact.actions.add("rebalance");
        }
        return impact.sentence("The group");
    }

    private void addWriting() {
        long stopped = count(access::stopsAcksAll);
        boolean mayBeMore = count(access::isUnknown) > 0;
        add(stopped == count(access::stopsWrites) ? "write to " : "write with acks=all to ", stopped, mayBeMore);
    }

    private void addReading() {
        // A leader that is cut off may send its readers away too.
        boolean mayBeMore = partitions.stream()
                .anyMatch(each -> !access.stopsReads(each)
                        && (!access.hasHeardOf(each) || access.hasLeaderThat(BrokerCondition.CUT_OFF, each)));
        add("read from ", count(access::stopsReads), mayBeMore);
        add("read past damaged records in ", count(access::isDamaged), false);
    }

    private void addCommits() {
        addCommits(Topic.GROUP_METADATA_TOPIC_NAME, "commit offsets", "commit the offsets of some groups");
        addCommits(Topic.TRANSACTION_STATE_TOPIC_NAME, "commit transactions", "commit some transactions");
        addCommits(
                Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                "acknowledge records in share groups",
                "acknowledge some records in share groups");
    }

    private void addCommits(String topic, String ifAll, String ifSome) {
        TopicView state = evidence.image().topic(topic);
        addCommits(state == null ? List.of() : state.partitions(), ifAll, ifSome);
    }

    private void addCommits(List<PartitionView> state, String ifAll, String ifSome) {
        if (state.stream().anyMatch(access::stopsAcksAll)) {
            actions.add(state.stream().allMatch(access::stopsAcksAll) ? ifAll : ifSome);
        }
    }

    private void add(String action, long stopped, boolean mayBeMore) {
        if (stopped > 0) {
            actions.add(action + share(stopped, mayBeMore, "any"));
            hasNamedPartitions = true;
        }
    }

    /** "7 of the 21 partitions", "any of them". */
    private String share(long part, boolean mayBeMore, String whole) {
        if (partitions.size() == 1) {
            return hasNamedPartitions ? "it" : article + " only partition";
        }
        return (part == partitions.size()
                        ? whole
                        : String.format(Locale.ROOT, "%s%,d", mayBeMore ? "at least " : "", part))
                + " of "
                + (hasNamedPartitions ? "them" : article + " " + Sentences.count(partitions.size(), "partition"));
    }

    private long count(Predicate<PartitionView> concerns) {
        return partitions.stream().filter(concerns).count();
    }

    /** A node without a controller cannot tell whether the others are down, or go on without it. */
    private @Nullable String sentence(String subject) {
        if (actions.isEmpty()) {
            return null;
        }
        int last = actions.size() - 1;
        return subject + " cannot "
                + (last == 0 ? "" : String.join(", ", actions.subList(0, last)) + (last == 1 ? " or " : ", or "))
                + actions.get(last)
                + (evidence.nodes().quorum().hasActiveController()
                        ? "."
                        : ", as far as node " + evidence.nodes().self() + " can see.");
    }
}
