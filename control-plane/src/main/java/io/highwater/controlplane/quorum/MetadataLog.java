package io.highwater.controlplane.quorum;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.SteadyTime;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.raft.internals.KafkaRaftLog;
import org.apache.kafka.server.util.KafkaScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's copy of the metadata log, with the library's thread for disk tasks. */
final class MetadataLog {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataLog.class);

    private final KafkaScheduler scheduler;
    private final RaftLog log;

    /** Checks, repairs and opens the log in {@code directory}. Blocks on the disk, and for a repair on other nodes. */
    MetadataLog(NodeSettings settings, Path directory, StaticConfig config, MetadataLogRepair repair) {
        int nodeId = settings.nodeId();
        this.scheduler = new MetadataLogTasks(nodeId);
        scheduler.startup();
        try {
            Files.createDirectories(directory);
            repair.run();
            MetadataLogConfig limits = new MetadataLogConfig(config.values());
            RaftLog opened = FileRules.OF_WINDOWS
                    ? WindowsRaftLog.open(directory, scheduler, limits, nodeId)
                    : KafkaRaftLog.createLog(
                            Topic.CLUSTER_METADATA_TOPIC_PARTITION,
                            Uuid.METADATA_TOPIC_ID,
                            directory.toFile(),
                            SteadyTime.INSTANCE,
                            scheduler,
                            limits,
                            nodeId);
            this.log = settings.isController() ? new ControllerLog(opened, directory) : opened;
        } catch (ControlPlaneException refused) {
            stopScheduler();
            throw refused;
        } catch (IOException | RuntimeException failed) {
            stopScheduler();
            throw new ControlPlaneException(
                    Reason.DISK, "cannot open the metadata log in " + directory + ": " + failed.getMessage(), failed);
        }
    }

    RaftLog log() {
        return log;
    }

    /** See {@link ControllerLog#mayVoteFor}. Any thread. */
    boolean mayVoteFor(LogEnd candidate) {
        return !(log instanceof ControllerLog own) || own.mayVoteFor(candidate);
    }

    /**
     * Flushes and closes. Blocks on the disk.
     *
     * @param closeWriter closes what writes to the log, before the log itself
     */
    void close(Runnable closeWriter) {
        try {
            closeWriter.run();
            log.close();
        } catch (RuntimeException failed) {
            LOG.warn("the metadata log was not closed cleanly; it is recovered at the next start", failed);
        }
        stopScheduler();
    }

    private void stopScheduler() {
        try {
            scheduler.shutdown();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
