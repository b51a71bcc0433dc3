package io.highwater.controlplane;

import io.highwater.controlplane.quota.ClientQuotas;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's metadata at one offset of the metadata log. Immutable. Lookups use hash tables.
 */
public interface ClusterImage {
    /** An image without any metadata. */
    static ClusterImage empty() {
        return EmptyImage.INSTANCE;
    }

    /** Whether a request with this topic id gives the topic's name instead. The only place that decides this. */
    static boolean isByName(Uuid topicId) {
        return topicId.equals(Uuid.ZERO_UUID);
    }

    /** The offset of the last metadata record in it, or -1. */
    long offset();

    /** Whether its node has read nothing yet, so that the lack of a topic means nothing. */
    default boolean isUnread() {
        return offset() < 0 && brokers().isEmpty();
    }

    /** The broker with that id, fenced or not, or null. */
    @Nullable
    BrokerView broker(int id);

    /** All registered brokers, fenced ones too. */
    Collection<BrokerView> brokers();

    /** Whether all log directories of the broker are cordoned, so that the controller gives it no new replicas. */
    default boolean isCordoned(int brokerId) {
        return false;
    }

    /** Whether a controller has registered with {@link UnlistedControllers#MARK}. */
    default boolean namesNoOtherController(int controllerId) {
        return false;
    }

    /** Brokers that are not fenced, as clients of {@code listenerName} should see them. */
    Collection<Node> aliveNodes(String listenerName);

    /**
     * The broker as a client of {@code listenerName} should see it; empty if it is unknown, fenced or has no such
     * listener.
     */
    Optional<Node> aliveNode(int id, String listenerName);

    /** The topic with that name, or null. */
    @Nullable
    TopicView topic(String name);

    /** The topic with that id, or null. */
    @Nullable
    TopicView topic(Uuid id);

    /** The topic that a request gives by its name or by its id, see {@link #isByName}; null if there is none. */
    default @Nullable TopicView topic(@Nullable String name, Uuid id) {
        return name != null && isByName(id) ? topic(name) : topic(id);
    }

    /** The name that a request gives; if it gives an id instead, the name of that topic, or null if there is none. */
    default @Nullable String topicName(String name, Uuid id) {
        if (isByName(id)) {
            return name;
        }
        TopicView topic = topic(id);
        return topic == null ? null : topic.name();
    }

    /** All topics, in no particular order. */
    Iterable<TopicView> topics();

    /** Names of all topics. */
    Set<String> topicNames();

    /** How many partitions all topics have together. */
    int partitionCount();

    /** The partition, or null. */
    @Nullable
    PartitionView partition(String topic, int index);

    /** The partition, or null. */
    @Nullable
    PartitionView partition(Uuid topicId, int index);

    /** The partition of the topic that {@link #topic(String, Uuid)} finds, or null. */
    default @Nullable PartitionView partition(String topic, Uuid topicId, int index) {
        return isByName(topicId) ? partition(topic, index) : partition(topicId, index);
    }

    /** Whether the partition exists and is assigned to the broker. Hot. */
    default boolean hasReplica(Uuid topicId, int index, int brokerId) {
        PartitionView view = partition(topicId, index);
        return view != null && view.assignedTo(brokerId);
    }

    /**
     * The settings of this resource itself, without defaults. The broker with an empty name has the defaults of all
     * brokers.
     */
    Map<String, String> config(ConfigResource resource);

    /** Resources that have settings of their own. */
    Set<ConfigResource> configuredResources();

    /** The quotas of users, client ids and addresses. The same object as long as none changes. */
    ClientQuotas clientQuotas();

    /** Finalized feature levels by name; {@code metadata.version} is among them once the image is not empty. */
    Map<String, Short> finalizedFeatures();

    /** Writes all of it as Kafka's metadata records, for {@code RestoredNode}. Only images of a metadata log can. */
    default void writeRecords(OutputStream out) throws IOException {
        throw new UnsupportedOperationException("this image was not made of records");
    }

    /** The finalized level of a feature, 0 if it is off. */
    default short finalizedFeature(String name) {
        return finalizedFeatures().getOrDefault(name, (short) 0);
    }
}
