package io.highwater.controlplane.image;

import com.yammer.metrics.core.MetricsRegistry;
import io.highwater.controlplane.ImageListener;
import io.highwater.controlplane.MetadataProgress;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.SteadyTime;
import io.highwater.controlplane.quorum.Faults;
import io.highwater.controlplane.quorum.QuorumNode;
import io.highwater.controlplane.quorum.StaticConfig;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.image.loader.metrics.MetadataLoaderMetrics;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.image.publisher.SnapshotEmitter;
import org.apache.kafka.image.publisher.SnapshotGenerator;
import org.apache.kafka.image.publisher.metrics.SnapshotEmitterMetrics;
import org.apache.kafka.metadata.SupportedConfigChecker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the committed metadata log, creates images and passes them to all listeners. Also writes the log's snapshots.
 */
public final class MetadataFeed {
    /** A record can have three texts of 32 KiB, and a batch may have 8 MiB. The library's default is 1,024. */
    public static final int SNAPSHOT_BATCH_RECORDS = 64;

    private static final Logger LOG = LoggerFactory.getLogger(MetadataFeed.class);

    private final SupportedConfigChecker supportedSettings = new SupportedSettings();
    private final MetadataLoader loader;
    private final SnapshotGenerator snapshots;
    private final ImagePublisher images;
    private final QuorumNode quorum;
    private final AtomicInteger numbers = new AtomicInteger();
    private final List<ListenerPublisher> listeners = new CopyOnWriteArrayList<>();

    /**
     * Starts to read.
     *
     * @param first publishers that get each change before {@code images}
     * @param onLeaderChange called on the quorum's thread if there is another leader, or none
     */
    public MetadataFeed(
            NodeSettings settings,
            StaticConfig config,
            List<MetadataPublisher> first,
            ImagePublisher images,
            QuorumNode quorum,
            Runnable onLeaderChange,
            Faults faults,
            MetricsRegistry metrics) {
        String prefix = "highwater-" + settings.nodeId() + "-";
        this.images = images;
        this.quorum = quorum;
        loader = new MetadataLoader.Builder()
                .setTime(SteadyTime.INSTANCE)
                .setNodeId(settings.nodeId())
                .setThreadNamePrefix(prefix)
                .setFaultHandler(
                        settings.isController()
                                ? faults.fatal("metadata loader")
                                : faults.survivable("metadata loader"))
                .setHighWaterMarkAccessor(quorum::highWatermark)
                .setSupportedConfigChecker(supportedSettings)
                .setMetrics(new MetadataLoaderMetrics(
                        Optional.of(metrics),
                        batchNanos -> {},
                        batchSize -> {},
                        new AtomicReference<>(MetadataProvenance.EMPTY)))
                .build();
        SnapshotEmitter emitter = new SnapshotEmitter.Builder()
                .setTime(SteadyTime.INSTANCE)
                .setNodeId(settings.nodeId())
                .setRaftClient(quorum.client())
                .setBatchSize(SNAPSHOT_BATCH_RECORDS)
                .setMetrics(new SnapshotEmitterMetrics(Optional.of(metrics), SteadyTime.INSTANCE))
                .build();
        snapshots = new SnapshotGenerator.Builder(emitter)
                .setTime(SteadyTime.INSTANCE)
                .setNodeId(settings.nodeId())
                .setFaultHandler(faults.survivable("metadata snapshots"))
                .setMaxBytesSinceLastSnapshot(config.snapshotMaxNewBytes())
                .setMaxTimeSinceLastSnapshotNs(config.snapshotMaxIntervalNs())
                .setDisabledReason(new AtomicReference<>())
                .setThreadNamePrefix(prefix)
                .build();
        install(first.toArray(MetadataPublisher[]::new));
        SeparateRemovals commits = new SeparateRemovals(loader::handleCommit);
        install(images, commits.atEndsOfBatches(snapshots));
        quorum.register(new LeaderWatch(loader, commits, onLeaderChange));
    }

    /** Which settings the images have. The controller must keep the same ones. */
    public SupportedConfigChecker supportedSettings() {
        return supportedSettings;
    }

    /** Adds publishers of the library. They are called for the first time when the node has caught up. */
    public void install(MetadataPublisher... publishers) {
        CompletableFuture<Void> unused = loader.installPublishers(List.of(publishers));
    }

    /** Adds a listener of ours. */
    public CompletionStage<Void> listen(ImageListener listener) {
        CompletableFuture<Void> firstTold = new CompletableFuture<>();
        ListenerPublisher publisher = new ListenerPublisher(numbers.incrementAndGet(), listener, images, firstTold);
        listeners.add(publisher);
        install(publisher);
        return firstTold;
    }

    /** How far the listeners are. */
    public MetadataProgress progress() {
        long applied = listeners.stream()
                .mapToLong(ListenerPublisher::handledOffset)
                .min()
                .orElse(images.image().offset());
        return new MetadataProgress(quorum.highWatermark().orElse(0) - 1, applied);
    }

    /** Stops both threads. Afterwards no listener is called. */
    public void close() {
        loader.beginShutdown();
        snapshots.beginShutdown();
        try {
            loader.close();
            snapshots.close();
        } catch (Exception failed) {
            LOG.warn("the metadata loader did not stop cleanly", failed);
        }
    }
}
