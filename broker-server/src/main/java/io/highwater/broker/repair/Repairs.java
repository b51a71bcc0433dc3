package io.highwater.broker.repair;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.replicas.Partitions;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs this broker's damaged replicas, one attempt at a time, and repeats attempts with growing pauses. Stores
 * nothing: after a start, each log reports its known damage again. Any thread.
 */
public final class Repairs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);
    private static final long MIN_PAUSE_MS = 100;
    private static final long MAX_PAUSE_MS = 10_000;

    /** An attempt may read whole logs; the pause after it is at least so many times as long. */
    private static final int PAUSE_FACTOR = 4;

    private final RepairServices services;
    private final Function<Partition, Surroundings> surroundings;

    /** Each has one task in {@link #thread}. */
    private final Map<Partition, ReplicaRepair> damaged = new ConcurrentHashMap<>();

    /** Never interrupted, which would close files. An attempt ends when its log is closed. */
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1,
            task -> {
                Thread created = new Thread(task, "highwater-repair");
                created.setDaemon(true);
                return created;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    /** Starts no thread before the first damage. */
    public Repairs(RepairServices services, Partitions partitions, PeerRequests requests) {
        this(services, partition -> new BrokerSurroundings(partition, services.image(), partitions, requests));
    }

    Repairs(RepairServices services, Function<Partition, Surroundings> surroundings) {
        this.surroundings = surroundings;
        this.services = services;
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** The replica's log has new known damage. */
    public void onDamage(Partition partition) {
        ReplicaRepair repair = new ReplicaRepair(partition, services, surroundings.apply(partition));
        ReplicaRepair running = damaged.putIfAbsent(partition, repair);
        Objects.requireNonNullElse(running, repair).handOverIfDue();
        if (running == null) {
            thread.execute(() -> attempt(partition, repair, MIN_PAUSE_MS));
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }

    private void attempt(Partition partition, ReplicaRepair repair, long pauseMs) {
        long startMs = services.clock().monotonicMs();
        try {
            repair.attempt();
        } catch (Exception e) {
            LOG.error("[{}] A repair has failed, and is repeated", partition.topicPartition(), e);
        }
        if (isDamaged(partition)) {
            long waitMs = Math.max(pauseMs, PAUSE_FACTOR * (services.clock().monotonicMs() - startMs));
            var unused = thread.schedule(
                    () -> attempt(partition, repair, Math.min(2 * pauseMs, MAX_PAUSE_MS)),
                    waitMs,
                    TimeUnit.MILLISECONDS);
            return;
        }
        damaged.remove(partition);
        services.events().onEnded(partition);
        if (isDamaged(partition)) {
            onDamage(partition); // found just now, while it was still listed
        } else {
            services.onWhole().accept(partition);
        }
    }

    private static boolean isDamaged(Partition partition) {
        return !partition.isGone() && !partition.log().damage().isEmpty();
    }
}
