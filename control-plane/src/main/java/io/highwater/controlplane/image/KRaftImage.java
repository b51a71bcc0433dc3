package io.highwater.controlplane.image;

import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageRecords;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.UnlistedControllers;
import io.highwater.controlplane.quota.ClientQuotas;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.ControllerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/**
 * An image of Kafka's library, with our types. Views of topics are created when they are needed, and shared by
 * successive images.
 */
final class KRaftImage implements ClusterImage {
    private final MetadataImage image;
    private final TopicViews topicViews;
    private final Map<Integer, BrokerView> brokers;
    private final ClientQuotas quotas;

    /**
     * @param before the previous image; what has not changed of its brokers and quotas is used again
     * @param delta from that image; null for a snapshot, whose delta does not name all that it removes
     */
    KRaftImage(MetadataImage image, TopicViews topicViews, @Nullable KRaftImage before, @Nullable MetadataDelta delta) {
        this.image = image;
        this.topicViews = topicViews;
        this.brokers = before != null && sameBrokers(before.image, image) ? before.brokers : views(image);
        if (before == null || delta == null || !sameQuotas(before.image, delta.image())) {
            this.quotas = new ClientQuotas(image.clientQuotas());
        } else if (delta.clientQuotasDelta() == null) {
            this.quotas = before.quotas;
        } else {
            this.quotas = before.quotas.after(
                    image.clientQuotas(), delta.clientQuotasDelta().changes().keySet());
        }
    }

    // Identity, because equality would compare every broker; the library keeps the object when nothing changes.
    @SuppressWarnings("ReferenceEquality")
    private static boolean sameBrokers(MetadataImage one, MetadataImage other) {
        return one.cluster() == other.cluster();
    }

    @SuppressWarnings("ReferenceEquality") // as above
    private static boolean sameQuotas(MetadataImage one, MetadataImage other) {
        return one.clientQuotas() == other.clientQuotas();
    }

    private static Map<Integer, BrokerView> views(MetadataImage image) {
        Map<Integer, BrokerView> views = new HashMap<>();
        image.cluster().brokers().forEach((id, registration) -> views.put(id, view(registration)));
        return Map.copyOf(views);
    }

    private static BrokerView view(BrokerRegistration broker) {
        return new BrokerView(
                broker.id(),
                broker.epoch(),
                broker.incarnationId(),
                broker.fenced(),
                broker.inControlledShutdown(),
                broker.rack().orElse(null),
                broker.listeners(),
                broker.directories());
    }

    @Override
    public long offset() {
        return image.highestOffsetAndEpoch().offset();
    }

    @Override
    public @Nullable BrokerView broker(int id) {
        return brokers.get(id);
    }

    @Override
    public Collection<BrokerView> brokers() {
        return brokers.values();
    }

    @Override
    public boolean isCordoned(int brokerId) {
        BrokerRegistration broker = image.cluster().broker(brokerId);
        return broker != null && !broker.hasUncordonedDirs();
    }

    @Override
    public boolean namesNoOtherController(int controllerId) {
        ControllerRegistration controller = image.cluster().controllers().get(controllerId);
        return controller != null && controller.supportedFeatures().containsKey(UnlistedControllers.MARK);
    }

    @Override
    public Collection<Node> aliveNodes(String listenerName) {
        List<Node> nodes = new ArrayList<>(brokers.size());
        for (BrokerView broker : brokers.values()) {
            if (!broker.fenced()) {
                broker.node(listenerName).ifPresent(nodes::add);
            }
        }
        return nodes;
    }

    @Override
    public Optional<Node> aliveNode(int id, String listenerName) {
        BrokerView broker = brokers.get(id);
        return broker == null || broker.fenced() ? Optional.empty() : broker.node(listenerName);
    }

    @Override
    public @Nullable TopicView topic(String name) {
        return topicViews.of(image.topics().getTopic(name));
    }

    @Override
    public @Nullable TopicView topic(Uuid id) {
        return topicViews.of(image.topics().getTopic(id));
    }

    @Override
    public Iterable<TopicView> topics() {
        Collection<TopicImage> all = image.topics().topicsById().values();
        return () -> all.stream().map(topicViews::existing).iterator();
    }

    @Override
    public Set<String> topicNames() {
        return Collections.unmodifiableSet(image.topics().topicsByName().keySet());
    }

    @Override
    public int partitionCount() {
        return image.topics().topicsById().values().stream()
                .mapToInt(topic -> topic.partitions().size())
                .sum();
    }

    @Override
    public @Nullable PartitionView partition(String topic, int index) {
        TopicView view = topic(topic);
        return view == null ? null : view.partition(index);
    }

    /** Without the view of the topic, which takes long to make after a change of a large one. */
    @Override
    public boolean hasReplica(Uuid topicId, int index, int brokerId) {
        TopicImage topic = image.topics().getTopic(topicId);
        PartitionRegistration partition =
                topic == null ? null : topic.partitions().get(index);
        return partition != null && Replicas.contains(partition.replicas, brokerId);
    }

    @Override
    public @Nullable PartitionView partition(Uuid topicId, int index) {
        TopicView view = topic(topicId);
        return view == null ? null : view.partition(index);
    }

    @Override
    public Map<String, String> config(ConfigResource resource) {
        return image.configs().configMapForResource(resource);
    }

    @Override
    public Set<ConfigResource> configuredResources() {
        return Collections.unmodifiableSet(image.configs().resourceData().keySet());
    }

    @Override
    public ClientQuotas clientQuotas() {
        return quotas;
    }

    @Override
    public void writeRecords(OutputStream out) throws IOException {
        ImageRecords.write(image, out);
    }

    @Override
    public Map<String, Short> finalizedFeatures() {
        Map<String, Short> levels = new HashMap<>(image.features().finalizedVersions());
        image.features().metadataVersion().ifPresent(version -> levels.put("metadata.version", version.featureLevel()));
        return levels;
    }
}
