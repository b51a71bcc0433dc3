package io.highwater.console.view;

import java.util.List;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/**
 * All brokers and topics, one line each.
 *
 * @param clusterId its id
 * @param brokerId the broker that answers
 * @param controller the active controller, -1 if the broker that answers does not know
 * @param metadataOffset how far that broker has read the metadata log
 * @param brokers ascending by id
 * @param totals of all topics, whichever are listed
 * @param more whether more topics were selected than are listed
 * @param topics in the order of the {@link Selection}
 */
public record ClusterReport(
        String clusterId,
        int brokerId,
        int controller,
        long metadataOffset,
        List<BrokerState> brokers,
        Totals totals,
        boolean more,
        List<TopicState> topics) {

    /** More topics are not listed. */
    public static final int MOST_TOPICS = 2_000;

    /**
     * One broker.
     *
     * @param id its node id
     * @param state RUNNING, FENCED or SHUTTING_DOWN, as the controller says. Without an active one, UNREACHABLE if it
     *     cannot be reached, or has not answered for seconds
     * @param late whether it has not answered in time, so that its numbers are old or missing
     * @param host of its address for clients
     * @param port of its address for clients
     * @param rack its {@code broker.rack}; null if that is not set
     * @param http address of its HTTP as host:port; null if it has none
     * @param leaders how many partitions it leads
     * @param replicas how many replicas it has
     * @param drained whether it is being emptied, or has been
     */
    public record BrokerState(
            int id,
            String state,
            boolean late,
            String host,
            int port,
            @Nullable String rack,
            @Nullable String http,
            int leaders,
            int replicas,
            boolean drained) {}

    /**
     * One topic.
     *
     * @param name its name
     * @param internal whether it is Kafka's own
     * @param partitions how many it has
     * @param replicationFactor the fewest copies that a partition has, without those that a move is adding
     * @param maxReplicationFactor the most
     * @param minInsyncReplicas fewer refuse acks=all; -1 if it is hidden
     * @param underReplicated partitions that miss replicas in the ISR
     * @param atMinIsr partitions with a leader where one more failure stops writes with acks=all
     * @param underMinIsr partitions with a leader that refuse such writes
     * @param offline partitions without a leader
     */
    public record TopicState(
            String name,
            boolean internal,
            int partitions,
            int replicationFactor,
            int maxReplicationFactor,
            int minInsyncReplicas,
            int underReplicated,
            int atMinIsr,
            int underMinIsr,
            int offline) {
        TopicState withoutSettings() {
            return new TopicState(
                    name,
                    internal,
                    partitions,
                    replicationFactor,
                    maxReplicationFactor,
                    -1,
                    underReplicated,
                    atMinIsr,
                    underMinIsr,
                    offline);
        }
    }

    /**
     * The sums of {@link TopicState}'s counts.
     *
     * @param fallenToMinIsr whether a topic is both under-replicated and at its minimum
     * @param internalTopics the names of Kafka's own
     */
    public record Totals(
            int topics,
            int partitions,
            int underReplicated,
            int atMinIsr,
            int underMinIsr,
            int offline,
            boolean fallenToMinIsr,
            List<String> internalTopics) {
        static Totals of(List<TopicState> all) {
            return new Totals(
                    all.size(),
                    all.stream().mapToInt(TopicState::partitions).sum(),
                    all.stream().mapToInt(TopicState::underReplicated).sum(),
                    all.stream().mapToInt(TopicState::atMinIsr).sum(),
                    all.stream().mapToInt(TopicState::underMinIsr).sum(),
                    all.stream().mapToInt(TopicState::offline).sum(),
                    all.stream().anyMatch(topic -> topic.atMinIsr > 0 && topic.underReplicated > 0),
                    all.stream()
                            .filter(TopicState::internal)
                            .map(TopicState::name)
                            .toList());
        }
    }

    ClusterReport with(List<TopicState> others) {
        return new ClusterReport(clusterId, brokerId, controller, metadataOffset, brokers, totals, more, others);
    }

    /** The same with the first of these topics. */
    ClusterReport listing(List<TopicState> selected) {
        List<TopicState> first = List.copyOf(selected.subList(0, Math.min(selected.size(), MOST_TOPICS)));
        return new ClusterReport(
                clusterId,
                brokerId,
                controller,
                metadataOffset,
                brokers,
                totals,
                first.size() < selected.size(),
                first);
    }

    /** Whether a topic is Kafka's own. */
    public static boolean isInternal(String topic) {
        return Topic.isInternal(topic) || topic.equals("__remote_log_metadata");
    }

    /** Whether anything but the offset of the metadata has changed. */
    public boolean isNewsAfter(@Nullable ClusterReport before) {
        return before == null
                || controller != before.controller
                || !totals.equals(before.totals)
                || more != before.more
                || !brokers.equals(before.brokers)
                || !topics.equals(before.topics);
    }
}
