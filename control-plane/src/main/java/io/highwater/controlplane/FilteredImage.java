package io.highwater.controlplane;

import io.highwater.controlplane.quota.ClientQuotas;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** An image in which only some topics exist. */
public record FilteredImage(ClusterImage all, Predicate<String> isShown) implements ClusterImage {
    @Override
    public long offset() {
        return all.offset();
    }

    @Override
    public @Nullable BrokerView broker(int id) {
        return all.broker(id);
    }

    @Override
    public Collection<BrokerView> brokers() {
        return all.brokers();
    }

    @Override
    public Collection<Node> aliveNodes(String listenerName) {
        return all.aliveNodes(listenerName);
    }

    @Override
    public Optional<Node> aliveNode(int id, String listenerName) {
        return all.aliveNode(id, listenerName);
    }

    @Override
    public @Nullable TopicView topic(String name) {
        return isShown.test(name) ? all.topic(name) : null;
    }

    @Override
    public @Nullable TopicView topic(Uuid id) {
        TopicView topic = all.topic(id);
        return topic == null ? null : topic(topic.name());
    }

    @Override
    public Iterable<TopicView> topics() {
        return StreamSupport.stream(all.topics().spliterator(), false)
                .filter(topic -> isShown.test(topic.name()))
                .toList();
    }

    @Override
    public Set<String> topicNames() {
        return all.topicNames().stream().filter(isShown).collect(Collectors.toSet());
    }

    @Override
    public int partitionCount() {
        return StreamSupport.stream(topics().spliterator(), false)
                .mapToInt(topic -> topic.partitions().size())
                .sum();
    }

    @Override
    public @Nullable PartitionView partition(String topic, int index) {
        return isShown.test(topic) ? all.partition(topic, index) : null;
    }

    @Override
    public @Nullable PartitionView partition(Uuid topicId, int index) {
        return topic(topicId) == null ? null : all.partition(topicId, index);
    }

    @Override
    public Map<String, String> config(ConfigResource resource) {
        return all.config(resource);
    }

    @Override
    public Set<ConfigResource> configuredResources() {
        return all.configuredResources();
    }

    @Override
    public ClientQuotas clientQuotas() {
        return all.clientQuotas();
    }

    @Override
    public Map<String, Short> finalizedFeatures() {
        return all.finalizedFeatures();
    }
}
