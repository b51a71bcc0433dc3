package io.highwater.broker.replicas;

import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.recovery.Recoveries;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes all logs and writes the checkpoints, in such an order that the next start needs no recovery. Logs that the start
 * has not loaded stay as the last stop has left them, so their directory is marked as clean only if it was. Nor is it
 * marked after a failure, or if a wait has timed out.
 */
final class CleanClose {
    private static final Logger LOG = LoggerFactory.getLogger(CleanClose.class);
    static final long CLOSE_WAIT_SECONDS = 300;

    private final DataDirectories directories;
    private final ReplicaWork work;
    private final DiskWorkers disk;
    private final Recoveries recoveries;

    CleanClose(ReplicaServices shared) {
        this.directories = shared.directories();
        this.work = shared.work();
        this.recoveries = shared.recoveries();
        this.disk = shared.partitions().disk();
    }

    /** For a broker that applies no image any more. Returns false if a wait has timed out. */
    boolean close(long brokerEpoch) {
        boolean hasEnded = true;
        for (DataDirectory directory : stopReplicas()) {
            try {
                closeLogs(directory);
                mark(directory, brokerEpoch);
            } catch (IOException | RuntimeException | TimeoutException e) {
                hasEnded &= !(e instanceof TimeoutException);
                LOG.error("Log directory {} was not closed in order; its logs will be recovered", directory, e);
            }
        }
        return hasEnded;
    }

    /** Only stores the offsets for the recovery. It stops no replica, because the thread that hangs may hold its lock. */
    void giveUp() {
        for (DataDirectory directory : directories.all()) {
            try {
                directory.checkpoints().writeAll();
            } catch (IOException e) {
                LOG.error("The checkpoints of log directory {} were not written", directory, e);
            }
        }
    }

    /** Returns the directories that work. */
    private List<DataDirectory> stopReplicas() {
        List<DataDirectory> online =
                directories.all().stream().filter(DataDirectory::isOnline).toList();
        for (DataDirectory directory : online) {
            for (Partition partition : directory.partitions()) {
                partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
            }
        }
        return online;
    }

    private void closeLogs(DataDirectory directory) throws IOException, TimeoutException {
        directory.checkpoints().writeHighWatermarks();
        try {
            work.ended().await(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS); // it may open another log
            List<Future<?>> closing = new ArrayList<>();
            for (Partition partition : directory.partitions()) {
                partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
                closing.add(disk.run(partition.maintenance()::close));
            }
            Future.join(closing).await(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
        } finally {
            // If one log cannot be closed, the next start must still not recover the others.
            directory.checkpoints().writeRecoveryPoints();
            directory.checkpoints().writeLogStarts();
        }
    }

    private void mark(DataDirectory directory, long brokerEpoch) throws IOException {
        boolean isLoaded = directory.checkpoints().areAllLoaded();
        if (!isLoaded && !directory.isClean()) {
            return; // the next start goes on with the recovery
        }
        if (!directory.isOnline()) {
            throw new IOException("it has failed meanwhile");
        }
        if (directory.hasUncleanLogs()) {
            throw new IOException("it holds logs that were not closed in order before and could not be opened since");
        }
        if (isLoaded) {
            directory.caughtUpTimes().write(directory.partitions());
        }
        directory.inDoubt().write(logsInDoubt(directory, isLoaded));
        directory.markClean(brokerEpoch);
    }

    /** With their log end offsets. A log that this process has not opened stays in doubt if it was. */
    private Map<TopicPartition, Long> logsInDoubt(DataDirectory directory, boolean isLoaded) {
        Map<TopicPartition, Long> before = directory.inDoubt().atStart();
        Map<TopicPartition, Long> inDoubt = isLoaded ? new HashMap<>() : new HashMap<>(before);
        directory.closedLogs().forEach((replica, known) -> {
            if (recoveries.mayLackRecords(replica)
                    || (!known.wasOpen() && before.containsKey(replica.topicPartition()))) {
                inDoubt.put(replica.topicPartition(), known.recoveryPoint());
            }
        });
        for (Partition partition : directory.partitions()) {
            if (recoveries.mayLackRecords(partition)) {
                inDoubt.put(partition.topicPartition(), partition.logEndOffset());
            }
        }
        return inDoubt;
    }
}
