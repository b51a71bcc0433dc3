package io.highwater.console.view;

import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Collects the sentences of a {@link Coverage}. Each method adds one only if something is missing. One thread. */
public final class Gaps {
    private final Set<String> sentences = new LinkedHashSet<>();
    private boolean isFiltered;

    /** A node that has read no metadata knows nothing of the cluster. */
    public Gaps unread(ClusterImage image) {
        return when(image.isUnread(), "This node has not read the metadata yet, so it knows nothing of the cluster.");
    }

    /** For an answer that rests on this node's metadata. The controller is -1 if none is known. */
    public Gaps metadata(int controller) {
        return when(controller < 0, "No controller is active, so the metadata may be out of date.");
    }

    /** Names the brokers that have not answered. {@code effect} is a clause that says what that means. */
    public Gaps silent(Collection<Integer> asked, Set<Integer> answered, String effect) {
        List<String> ids = asked.stream()
                .filter(id -> !answered.contains(id))
                .distinct()
                .sorted()
                .map(String::valueOf)
                .toList();
        String names = (ids.size() == 1 ? "broker " : "brokers ") + String.join(", ", ids);
        return when(!ids.isEmpty(), "No answer came from " + names + ", so " + effect + ".");
    }

    /**
     * For what the leaders of a state topic coordinate.
     *
     * @param things such as "groups"
     * @param ready the brokers that have answered, and have loaded their state
     */
    Gaps coordinators(ClusterImage image, String stateTopic, Set<Integer> ready, String things) {
        TopicView topic = image.topic(stateTopic);
        if (topic == null) {
            return unread(image);
        }
        Set<Integer> missing = topic.partitions().stream()
                .map(PartitionView::leader)
                .filter(id -> !ready.contains(id))
                .collect(Collectors.toCollection(TreeSet::new));
        String effect = "Some " + things + " may be missing: ";
        when(missing.remove(PartitionView.NO_LEADER), effect + "a partition of " + stateTopic + " has no leader.");
        String ids = missing.stream().map(String::valueOf).collect(Collectors.joining(", "));
        return when(
                !missing.isEmpty(),
                effect + "the coordinator on broker " + ids + " has not answered, or has not loaded them.");
    }

    /** The brokers whose coordinators are not loading. */
    static Set<Integer> ready(Map<Integer, InspectionResponse> answers) {
        return answers.entrySet().stream()
                .filter(each -> isReady(each.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    static boolean isReady(InspectionResponse answer) {
        return answer.groupFacts() == null || answer.groupFacts().ready();
    }

    Gaps cut(int listed, int all, String things) {
        return when(listed < all, String.format(Locale.ROOT, "Only %,d of %,d %s are listed.", listed, all, things));
    }

    Gaps when(boolean isMissing, String sentence) {
        if (isMissing) {
            sentences.add(sentence);
        }
        return this;
    }

    public Gaps and(Coverage other) {
        isFiltered |= other.filtered();
        sentences.addAll(other.gaps());
        return this;
    }

    /** Of an answer whose oldest part was read at that time. */
    public Coverage at(long wallMs) {
        return new Coverage(sentences.isEmpty(), wallMs, List.copyOf(sentences), isFiltered);
    }
}
