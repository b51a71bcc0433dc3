package io.highwater.coordination.group;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.jspecify.annotations.Nullable;

/** Decides whether the topology of a streams group may go to Kafka's coordinator, which has no limits for it. */
public final class TopologyLimits {
    /** With standby tasks. The records of so many are about as large as a batch of the state topic may be. */
    static final long MAX_TASKS = 100_000;

    private static final int MAX_SUBTOPOLOGIES = 5_000;

    /** Members learn all partitions of each task. Kafka Streams never reads a topic in two subtopologies. */
    private static final int MAX_REPEATED_SOURCES = 5_000;

    /** The coordinator passes over all subtopologies until each repartition topic has a size. */
    private static final long MAX_SIZING_STEPS = 20_000_000;

    /** The coordinator compares the topology of each member with the group's, in a time that grows with this square. */
    private static final long MAX_SQUARED_TOPICS = 10_000_000;

    private TopologyLimits() {}

    /**
     * What is wrong with a topology, as a sentence; null if nothing is.
     *
     * @param partitionsOf of a topic; 0 if it does not exist
     */
    public static @Nullable String flaw(Topology topology, ToIntFunction<String> partitionsOf) {
        List<Subtopology> parts = topology.subtopologies();
        if (parts.size() > MAX_SUBTOPOLOGIES) {
            return "The topology has " + parts.size() + " subtopologies; the limit is " + MAX_SUBTOPOLOGIES + ".";
        }
        if (parts.stream().map(Subtopology::subtopologyId).distinct().count() < parts.size()) {
            return "Two subtopologies have the same id.";
        }
        if (!parts.stream().allMatch(TopologyLimits::hasItsCopartitionedTopics)) {
            return "A copartition group has an index that is no topic of its subtopology.";
        }
        if (parts.stream().mapToLong(TopologyLimits::squaredTopics).sum() > MAX_SQUARED_TOPICS) {
            return "The subtopologies have too many topics: the squares of their numbers may add up to "
                    + MAX_SQUARED_TOPICS + ".";
        }
        Set<String> seen = new HashSet<>();
        if (parts.stream()
                        .flatMap(TopologyLimits::sources)
                        .filter(topic -> !seen.add(topic))
                        .count()
                > MAX_REPEATED_SOURCES) {
            return "The topology repeats its source topics more than " + MAX_REPEATED_SOURCES + " times.";
        }
        if (sizingSteps(parts) > MAX_SIZING_STEPS) {
            return "Sizing the topology's repartition topics can take more than " + MAX_SIZING_STEPS + " steps.";
        }
        return excessOfTasks(tasks(topology, partitionsOf));
    }

    /** A sentence; null if there are not too many. */
    static @Nullable String excessOfTasks(long tasks) {
        return tasks > MAX_TASKS
                ? "The topology has " + tasks + " tasks; the limit is " + MAX_TASKS + ", with standby tasks."
                : null;
    }

    /** The active tasks, as far as their topics exist or have a declared size. */
    static long tasks(Topology topology, ToIntFunction<String> partitionsOf) {
        return topology.subtopologies().stream()
                .mapToLong(part -> IntStream.concat(
                                sources(part).mapToInt(partitionsOf),
                                part.repartitionSourceTopics().stream().mapToInt(TopicInfo::partitions))
                        .reduce(0, Math::max))
                .sum();
    }

    private static long squaredTopics(Subtopology part) {
        long topics = sources(part).count()
                + part.sourceTopicRegex().size()
                + part.repartitionSinkTopics().size()
                + part.stateChangelogTopics().size();
        return topics * topics;
    }

    private static double sizingSteps(List<Subtopology> parts) {
        double passes = 1;
        double stepsOfPass = 0;
        for (Subtopology part : parts) {
            int sinks = part.repartitionSinkTopics().size();
            passes += sinks > 0 && !part.repartitionSourceTopics().isEmpty() ? 1 : 0;
            stepsOfPass += 1 + sinks * (1.0 + sources(part).count());
        }
        return passes * stepsOfPass;
    }

    private static boolean hasItsCopartitionedTopics(Subtopology part) {
        for (CopartitionGroup group : part.copartitionGroups()) {
            if (!areIndexes(group.sourceTopics(), part.sourceTopics())
                    || !areIndexes(group.repartitionSourceTopics(), part.repartitionSourceTopics())) {
                return false;
            }
        }
        return true;
    }

    private static boolean areIndexes(List<Short> indexes, List<?> topics) {
        return indexes.stream().allMatch(index -> index >= 0 && index < topics.size());
    }

    private static Stream<String> sources(Subtopology part) {
        return Stream.concat(
                part.sourceTopics().stream(),
                part.repartitionSourceTopics().stream().map(TopicInfo::name));
    }
}
