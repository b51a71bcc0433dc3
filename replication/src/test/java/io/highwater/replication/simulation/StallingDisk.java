package io.highwater.replication.simulation;

import io.highwater.replication.DiskHealth;
import io.highwater.replication.DiskHealth.State;
import io.highwater.replication.health.BrokerHealth;
import io.highwater.replication.health.ControllerContact;
import io.highwater.replication.health.Copy;
import io.highwater.replication.health.Reports;
import io.highwater.replication.health.Signs;
import io.highwater.replication.health.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The disk of one broker, with the real decisions of its watch. While it hangs, the broker handles no request and no
 * metadata, but its heartbeats go on.
 */
final class StallingDisk {
    static final long HUNG = Long.MAX_VALUE;
    private static final long TICK_MS = 100;
    private static final long PROBE_EVERY_MS = 500;

    private final SimulatedBroker broker;
    private final List<StallingDisk> all;
    private DiskHealth health = new DiskHealth();
    private BrokerHealth handover = new BrokerHealth(0, 9_000, 0);
    private Verdict verdict = Verdict.WELL;
    private int life;
    private long syncMs;
    private long probeFromMs;
    private long tickedAtMs;

    private StallingDisk(SimulatedBroker broker, List<StallingDisk> all) {
        this.broker = broker;
        this.all = all;
    }

    /** Starts the watch of each broker; in their order. */
    static List<StallingDisk> watch(SimulatedCluster cluster) {
        List<StallingDisk> all = new ArrayList<>();
        cluster.brokers.forEach(broker -> all.add(new StallingDisk(broker, all)));
        all.forEach(disk -> cluster.timeline.after(cluster.random.nextInt((int) TICK_MS), disk::tick));
        return all;
    }

    /** Lets each disk hang or crawl twice at most, so that its broker returns in time. */
    static void stallAtRandom(SimulatedCluster cluster, long untilMs) {
        for (StallingDisk disk : watch(cluster)) {
            for (long half = 0; half < 2; half++) {
                long fromMs = half * untilMs / 2 + cluster.random.nextInt((int) untilMs / 4);
                disk.stall(
                        cluster.random.nextBoolean() ? HUNG : 200,
                        fromMs,
                        fromMs + cluster.random.nextInt((int) untilMs / 4));
            }
        }
    }

    void stall(long newSyncMs, long fromMs, long toMs) {
        broker.cluster.timeline.at(fromMs, () -> {
            broker.cluster.say("-- the disk of %d %s", broker.id, newSyncMs == HUNG ? "hangs" : "crawls");
            syncMs = newSyncMs;
        });
        broker.cluster.timeline.at(toMs, () -> {
            syncMs = 0;
            broker.resume();
        });
    }

    private void tick() {
        long nowMs = broker.cluster.timeline.nowMs();
        broker.cluster.timeline.after(TICK_MS, this::tick);
        if (life != broker.life()) {
            life = broker.life();
            health = new DiskHealth();
            handover = new BrokerHealth(broker.id, 9_000, nowMs);
            verdict = Verdict.WELL;
            probeFromMs = nowMs;
        }
        Image known = broker.known();
        if (!runs() || known == null) {
            return;
        }
        if (syncMs == HUNG) {
            broker.pause();
        } else if (nowMs - probeFromMs >= syncMs) {
            health.onProbe(Math.max(syncMs, nowMs - probeFromMs - TICK_MS));
            probeFromMs = Math.max(nowMs, probeFromMs + PROBE_EVERY_MS);
        }
        health.onTick(nowMs - tickedAtMs, nowMs > probeFromMs, 0);
        tickedAtMs = nowMs;
        for (StallingDisk other : all) {
            if (health.state() != State.WELL && other != this && other.broker.isUp() && !other.broker.isPaused()) {
                handover.onAnswer(other.broker.id, other.health.state() == State.WELL, nowMs);
            }
        }
        Signs signs = new Signs(health.state(), false, Map.of(), Set.of(), false, ControllerContact.GOOD, Reports.NONE);
        verdict = handover.onTick(signs, () -> copies(known.partition()), true, nowMs);
        tellController(known);
        if (verdict.wantsFence() && syncMs == HUNG) {
            broker.cluster.producers.forEach(client -> broker.cluster.network.reset(client, broker));
        }
    }

    private boolean runs() {
        return broker.isUp() && (syncMs == HUNG || !broker.isPaused());
    }

    private List<Copy> copies(PartitionRegistration partition) {
        List<Integer> others =
                partition.inSync().stream().filter(id -> id != broker.id).toList();
        int minInSync = Math.min(
                broker.cluster.settings.minInSync(), partition.replicas().size());
        return partition.replicas().contains(broker.id)
                ? List.of(new Copy(
                        "the partition",
                        Copy.Role.FOLLOWER,
                        others,
                        minInSync,
                        partition.replicas().size(),
                        true,
                        false))
                : List.of();
    }

    private void tellController(Image known) {
        Controller controller = broker.cluster.controller;
        long epoch = broker.brokerEpoch();
        boolean wantsFence = verdict.wantsFence();
        boolean hangs = syncMs == HUNG;
        broker.cluster.network.tell(broker, controller, Network.Channel.HEARTBEATS, () -> {
            controller.onFenceWish(broker.id, epoch, wantsFence);
            if (hangs) {
                var unused = controller.heartbeat(broker.id, epoch, known.version(), false);
            }
        });
    }
}
