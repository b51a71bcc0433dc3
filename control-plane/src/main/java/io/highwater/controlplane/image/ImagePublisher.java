package io.highwater.controlplane.image;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.PartitionChange;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.loader.LoaderManifestType;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.jspecify.annotations.Nullable;

/**
 * Has the latest image, and finds out what has changed since the previous one. Called before all listeners, so that
 * {@link #image} already returns the new image when they are called. Owned by the loader's thread; {@link #image()} is
 * for every thread.
 */
public final class ImagePublisher implements MetadataPublisher {
    private final TopicViews topicViews = new TopicViews();
    private final LongConsumer onImage;
    private volatile ClusterImage image = ClusterImage.empty();
    private volatile long appliedRecordMs = -1;
    private @Nullable MetadataDelta lastDelta;
    private @Nullable ImageChange lastChange;

    /** @param onImage called with the offset of each new image, on the thread of the metadata loader */
    public ImagePublisher(LongConsumer onImage) {
        this.onImage = onImage;
    }

    public ClusterImage image() {
        return image;
    }

    /** When the controller wrote the last record in the image, in ms; -1 before the first. */
    public long appliedRecordMs() {
        return appliedRecordMs;
    }

    @Override
    public String name() {
        return "highwater-images";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        ClusterImage before = image;
        KRaftImage after = new KRaftImage(
                newImage,
                topicViews,
                before instanceof KRaftImage last ? last : null,
                manifest.type() == LoaderManifestType.SNAPSHOT ? null : delta);
        ImageChange change = change(delta, newImage, before, after);
        image = after;
        appliedRecordMs = newImage.provenance().lastContainedLogTimeMs();
        lastDelta = delta;
        lastChange = change;
        onImage.accept(after.offset());
    }

    /** The change that came with {@code delta}. */
    @SuppressWarnings("ReferenceEquality") // a delta is one object for all publishers
    ImageChange changeOf(MetadataDelta delta) {
        ImageChange change = lastChange;
        if (change == null || delta != lastDelta) {
            throw new IllegalStateException("a listener was told of an image before the publisher of images");
        }
        return change;
    }

    /** The change from the empty image to the latest one. */
    ImageChange everything(ImageChange.Original original) {
        ClusterImage now = image;
        List<PartitionChange> partitions = new ArrayList<>();
        now.topics()
                .forEach(topic -> topic.partitions().forEach(view -> partitions.add(new PartitionChange(null, view))));
        Set<Integer> brokers = new HashSet<>();
        now.brokers().forEach(broker -> brokers.add(broker.id()));
        return new ImageChange(
                ClusterImage.empty(),
                now,
                List.of(),
                partitions,
                now.configuredResources(),
                brokers,
                true,
                true,
                original);
    }

    private ImageChange change(MetadataDelta delta, MetadataImage newImage, ClusterImage before, ClusterImage after) {
        List<TopicView> deleted = new ArrayList<>();
        List<PartitionChange> partitions = new ArrayList<>();
        TopicsDelta topics = delta.topicsDelta();
        if (topics != null) {
            for (Uuid id : topics.deletedTopicIds()) {
                TopicView topic = before.topic(id);
                if (topic != null) {
                    deleted.add(topic);
                }
            }
            topics.changedTopics().forEach((id, topic) -> addPartitions(id, topic, before, after, partitions));
            if (!deleted.isEmpty()) {
                topicViews.keepOnly(newImage.topics().topicsById());
            }
        }
        Set<ConfigResource> configs = delta.configsDelta() == null
                ? Set.of()
                : Set.copyOf(delta.configsDelta().changes().keySet());
        Set<Integer> brokers = delta.clusterDelta() == null
                ? Set.of()
                : Set.copyOf(delta.clusterDelta().changedBrokers().keySet());
        return new ImageChange(
                before,
                after,
                deleted,
                partitions,
                configs,
                brokers,
                delta.featuresDelta() != null,
                delta.clientQuotasDelta() != null,
                new ImageChange.Original(delta, newImage));
    }

    private static void addPartitions(
            Uuid id, TopicDelta topic, ClusterImage before, ClusterImage after, List<PartitionChange> partitions) {
        // Only once for each topic, because a view of it takes time for each partition.
        TopicView then = before.topic(id);
        TopicView now = after.topic(id);
        if (now == null) {
            return;
        }
        for (int index : topic.partitionChanges().keySet()) {
            PartitionView view = now.partition(index);
            if (view != null) {
                partitions.add(new PartitionChange(then == null ? null : then.partition(index), view));
            }
        }
    }

    @Override
    public void close() {}
}
