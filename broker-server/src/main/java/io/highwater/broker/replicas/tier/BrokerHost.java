package io.highwater.broker.replicas.tier;

import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.inspection.journal.JournalEntry;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.tiering.TieredReplica;
import io.highwater.tiering.TieringHost;
import io.highwater.tiering.metadata.MetadataTopic;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** This broker, as tiering sees it. */
record BrokerHost(int localId, Supplier<Partitions> partitions, ControlPlane controlPlane, Journal journal)
        implements TieringHost {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerHost.class);
    private static final long CATCH_UP_MS = 3_000;

    @Override
    public List<TieredReplica> replicas() {
        return partitions.get().hosted().stream()
                .filter(partition -> partition.log().settings().tiering().enabled() && !partition.isGone())
                .filter(partition -> !isOwn(partition.topicPartition().topic()))
                .<TieredReplica>map(HostedReplica::new)
                .toList();
    }

    @Override
    public boolean isGivenUp(TopicIdPartition partition) {
        ClusterImage image = controlPlane.image();
        TopicView topic = image.topic(partition.topicId());
        if (topic == null) {
            return true;
        }
        Map<String, String> settings = image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
        // The controller allows that only with remote.log.delete.on.disable, which may have been reset since.
        return !isTrue(settings, TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);
    }

    @Override
    public String processOf(int nodeId) {
        BrokerView broker = controlPlane.image().broker(nodeId);
        // Early in a start, the metadata still name this broker's previous process.
        boolean isOutdated = broker != null
                && nodeId == localId
                && broker.brokerEpoch() != controlPlane.lifecycle().brokerEpoch();
        return broker == null || isOutdated ? "" : broker.incarnationId().toString();
    }

    @Override
    public boolean isDeleted(TopicIdPartition partition) {
        return controlPlane.image().topic(partition.topicId()) == null;
    }

    @Override
    public void awaitClusterMetadata() throws IOException {
        try {
            var unused = controlPlane.awaitCurrentImage(CATCH_UP_MS);
        } catch (IOException e) {
            throw new IOException(e.getMessage() + ", so the topic may not be deleted after all", e);
        }
    }

    @Override
    public void onEvent(TopicPartition partition, boolean failed, String text) {
        PartitionView view = controlPlane.image().partition(partition.topic(), partition.partition());
        journal.add(
                failed ? JournalEntry.Kind.TIERING_FAILED : JournalEntry.Kind.TIERING_RESUMED,
                partition,
                view == null ? -1 : view.leaderEpoch(),
                text);
        LOG.atLevel(failed ? Level.WARN : Level.INFO).log("[{}] {}", partition, text);
    }

    /** Brokers load these from their disks, so nothing of them is copied, as in Kafka. */
    private static boolean isOwn(String topic) {
        return Topic.isInternal(topic) || topic.equals(MetadataTopic.NAME);
    }

    private static boolean isTrue(Map<String, String> settings, String name) {
        return Boolean.parseBoolean(settings.getOrDefault(name, "").trim());
    }
}
