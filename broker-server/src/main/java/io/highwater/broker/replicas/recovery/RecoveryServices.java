package io.highwater.broker.replicas.recovery;

import io.highwater.broker.partition.Partition;
import io.highwater.scheduling.ThreadPool;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * What the recovery of replicas needs beside the {@link PartitionServices}.
 *
 * @param repairs runs one repair at a time, each of which waits for disks and brokers
 * @param verifications the same for reading whole logs of others, which no repair must wait for
 * @param onWhole gets a replica that has no known damage any more
 * @param brokerEpoch of this process
 */
public record RecoveryServices(
        PeerLogs peers,
        Executor repairs,
        Executor verifications,
        RepairEvents events,
        Consumer<Partition> onWhole,
        LongSupplier brokerEpoch) {

    /** A thread for {@link #repairs}. It begins with the first task, and is never interrupted, which would close files. */
    public static ExecutorService repairThread() {
        return ThreadPool.single("highwater-repair", ThreadPool.LIMITED_BY_CALLER)
                .droppingLateTasks();
    }

    /** The same for {@link #verifications}. */
    public static ExecutorService verificationThread() {
        return ThreadPool.single("highwater-verify", ThreadPool.LIMITED_BY_CALLER)
                .droppingLateTasks();
    }
}
