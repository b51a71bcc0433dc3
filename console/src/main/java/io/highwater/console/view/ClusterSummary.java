package io.highwater.console.view;

import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.observe.history.PartitionCounts;
import io.highwater.broker.observe.lint.DurabilityLint;
import io.highwater.console.view.ClusterReport.BrokerState;
import io.highwater.console.view.ClusterReport.TopicState;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.Hosts;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Endpoint;

/**
 * Makes a {@link ClusterReport} with all topics from the metadata and the list of brokers that do not answer. Pure. Costs a walk
 * through all partitions.
 */
final class ClusterSummary {
    private final ClusterImage image;
    private final TopicSettings settings;
    private final Set<Integer> drained;
    private final Map<Integer, int[]> counts = new TreeMap<>();

    ClusterSummary(ClusterImage image, TopicSettings settings) {
        this.image = image;
        this.settings = settings;
        this.drained = StoredMoves.of(image).drains().keySet();
    }

    /**
     * The brokers that were asked, and have not answered in time.
     *
     * @param silent those of them that are not just slow
     */
    record Late(Set<Integer> all, Set<Integer> silent) {}

    ClusterReport report(String clusterId, int brokerId, int controller, Late late) {
        List<TopicState> topics = new ArrayList<>();
        for (TopicView topic : image.topics()) {
            topics.add(topic(topic));
        }
        topics.sort(Comparator.comparing(TopicState::name));
        List<BrokerState> brokers = image.brokers().stream()
                .sorted(Comparator.comparingInt(BrokerView::id))
                .map(broker -> broker(broker, late, controller >= 0))
                .toList();
        return new ClusterReport(
                clusterId,
                brokerId,
                controller,
                image.offset(),
                brokers,
                ClusterReport.Totals.of(topics),
                false,
                List.copyOf(topics));
    }

    private BrokerState broker(BrokerView broker, Late late, boolean hasController) {
        Endpoint clients = broker.firstEndpointBut(BrokerConfig.HTTP_LISTENER);
        Endpoint http = broker.endpoints().get(BrokerConfig.HTTP_LISTENER);
        int[] counted = counts.getOrDefault(broker.id(), new int[2]);
        return new BrokerState(
                broker.id(),
                broker.fenced()
                        ? "FENCED"
                        : broker.inControlledShutdown()
                                ? "SHUTTING_DOWN"
                                : late.silent.contains(broker.id()) && !hasController ? "UNREACHABLE" : "RUNNING",
                late.all.contains(broker.id()),
                clients == null ? "" : clients.host(),
                clients == null ? -1 : clients.port(),
                broker.rack(),
                http == null ? null : Hosts.withPort(http.host(), http.port()),
                counted[0],
                counted[1],
                drained.contains(broker.id()));
    }

    private TopicState topic(TopicView topic) {
        int minInSync = settings.minInsyncReplicas(image, topic.name());
        PartitionCounts troubled = PartitionCounts.of(topic, minInSync);
        IntSummaryStatistics copies = new IntSummaryStatistics();
        for (PartitionView partition : topic.partitions()) {
            copies.accept(DurabilityLint.copiesOf(partition));
            for (int broker : partition.replicas()) {
                int[] counted = counts.computeIfAbsent(broker, id -> new int[2]);
                counted[0] += partition.leader() == broker ? 1 : 0;
                counted[1]++;
            }
        }
        return new TopicState(
                topic.name(),
                ClusterReport.isInternal(topic.name()),
                topic.partitions().size(),
                topic.partitions().isEmpty() ? 0 : copies.getMin(),
                Math.max(0, copies.getMax()),
                minInSync,
                troubled.underReplicated(),
                troubled.atMinIsr(),
                troubled.underMinIsr(),
                troubled.offline());
    }
}
