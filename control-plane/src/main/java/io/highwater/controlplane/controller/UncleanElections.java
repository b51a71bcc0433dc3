package io.highwater.controlplane.controller;

import com.yammer.metrics.core.Meter;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistry;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.loader.LoaderManifestType;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs unclean elections, and counts those that can lose records which another replica has. Kafka also counts it as
 * unclean when the last in-sync replica returns after a crash, which each partition with one replica does. Runs on the
 * thread of the metadata loader.
 */
final class UncleanElections implements MetadataPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(UncleanElections.class);

    private final Meter outOfSync;

    UncleanElections(MetricsRegistry metrics) {
        outOfSync = metrics.newMeter(
                new MetricName("highwater", "Controller", "OutOfSyncElectionsPerSec"), "elections", TimeUnit.SECONDS);
    }

    @Override
    public String name() {
        return "UncleanElections";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
        if (manifest.type() != LoaderManifestType.LOG_DELTA || delta.topicsDelta() == null) {
            return;
        }
        for (TopicDelta topic : delta.topicsDelta().changedTopics().values()) {
            for (int index : topic.partitionToUncleanLeaderElectionCount().keySet()) {
                PartitionRegistration before = topic.image().partitions().get(index);
                PartitionRegistration after = topic.partitionChanges().get(index);
                if (before != null && after != null && after.hasLeader()) {
                    onElection(new TopicPartition(topic.name(), index), before, after.leader);
                }
            }
        }
    }

    @Override
    public void close() {}

    private void onElection(TopicPartition partition, PartitionRegistration before, int leader) {
        if (wasLastInSync(before, leader)) {
            LOG.info(
                    "[{}] broker {} leads again after a crash. It was the last in-sync replica, which Kafka's metrics"
                            + " count as an unclean election",
                    partition,
                    leader);
        } else {
            outOfSync.mark();
            LOG.warn(
                    "[{}] unclean election of broker {}, which was out of sync. Committed records may be lost",
                    partition,
                    leader);
        }
    }

    /** Several changes can come together, so {@code before} may be from before the crash. */
    private static boolean wasLastInSync(PartitionRegistration before, int leader) {
        return Replicas.contains(before.isr, leader)
                || Replicas.contains(before.elr, leader)
                || Replicas.contains(before.lastKnownElr, leader);
    }
}
