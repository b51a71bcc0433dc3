package io.highwater.broker.replicas;

import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.recovery.Recoveries;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes all logs and writes the checkpoints, in such an order that the next start needs no recovery. */
final class CleanClose {
    private static final Logger LOG = LoggerFactory.getLogger(CleanClose.class);
    private static final long CLOSE_WAIT_SECONDS = 300;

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

    void close(long brokerEpoch) {
        List<DataDirectory> online =
                directories.all().stream().filter(DataDirectory::isOnline).toList();
        for (DataDirectory directory : online) {
            for (Partition partition : directory.partitions()) {
                partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
            }
        }
        for (DataDirectory directory : online) {
            try {
                close(directory, brokerEpoch);
            } catch (IOException | RuntimeException | TimeoutException e) {
                LOG.error("Log directory {} was not closed in order; its logs will be recovered", directory, e);
            }
        }
    }

    private void close(DataDirectory directory, long brokerEpoch) throws IOException, TimeoutException {
        directory.checkpoints().writeHighWatermarks();
        work.ended().await(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS); // it may open another log
        List<Future<?>> closing = new ArrayList<>();
        for (Partition partition : directory.partitions()) {
            partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
            closing.add(disk.run(partition.maintenance()::close));
        }
        try {
            Future.join(closing).await(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
        } finally {
            // If one log cannot be closed, the next start must still not recover the others.
            directory.checkpoints().writeRecoveryPoints();
            directory.checkpoints().writeLogStarts();
        }
        if (directory.hasUncleanLogs()) {
            throw new IOException("it holds logs that were not closed in order before and could not be opened since");
        }
        directory.caughtUpTimes().write(directory.partitions());
        directory
                .inDoubt()
                .write(directory.partitions().stream()
                        .filter(recoveries::mayLackRecords)
                        .toList());
        directory.files().markCleanShutdown(brokerEpoch);
    }
}
