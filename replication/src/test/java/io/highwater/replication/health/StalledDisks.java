package io.highwater.replication.health;

import io.highwater.replication.DiskHealth;
import io.highwater.replication.DiskHealth.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Three brokers with one partition, whose disks, probes and questions are simulated around the real decisions. */
final class StalledDisks {
    static final long TICK_MS = 100;
    static final long HUNG = Long.MAX_VALUE;
    static final long FAST_MS = 1;

    final List<Node> nodes = List.of(new Node(0), new Node(1), new Node(2));
    long nowMs;
    private final int replicas;
    private final int minInSync;

    final class Node {
        final int id;
        final DiskHealth health = new DiskHealth();
        final BrokerHealth decider;
        Verdict verdict = Verdict.WELL;
        final List<Long> leftAtMs = new ArrayList<>();
        final List<Long> returnedAtMs = new ArrayList<>();
        long syncMs = FAST_MS;
        long bytesPerTick;
        private long probeFromMs;

        Node(int id) {
            this.id = id;
            this.decider = new BrokerHealth(id, 9_000, 0);
            this.probeFromMs = 200L * id;
        }

        private void tick(long elapsedMs) {
            if (nowMs - probeFromMs >= syncMs) {
                health.onProbe(Math.max(syncMs, nowMs - probeFromMs - TICK_MS));
                probeFromMs = Math.max(nowMs, probeFromMs + 500);
            }
            health.onTick(elapsedMs, nowMs > probeFromMs, bytesPerTick);
            for (Node other : nodes) {
                if (health.state() != State.WELL && other.id != id && other.syncMs != HUNG) {
                    decider.onAnswer(other.id, other.health.state() == State.WELL, nowMs - TICK_MS);
                }
            }
            boolean before = verdict.wantsFence();
            verdict = decider.onTick(signs(health.state(), false), this::copies, true, nowMs);
            if (verdict.wantsFence() != before) {
                (before ? returnedAtMs : leftAtMs).add(nowMs);
            }
        }

        private List<Copy> copies() {
            List<Integer> others =
                    inSync().stream().filter(other -> other != id).toList();
            return id < replicas
                    ? List.of(new Copy("orders-0", Copy.Role.FOLLOWER, others, minInSync, replicas, true, true))
                    : List.of();
        }
    }

    StalledDisks(int replicas, int minInSync) {
        this.replicas = replicas;
        this.minInSync = minInSync;
    }

    static Signs signs(State disk, boolean isFull) {
        return new Signs(disk, isFull, Map.of(), Set.of(), false, ControllerContact.GOOD, Reports.NONE);
    }

    List<Integer> inSync() {
        return nodes.stream()
                .filter(node -> node.id < replicas && !node.verdict.wantsFence())
                .map(node -> node.id)
                .toList();
    }

    void run(long ms) {
        for (long endMs = nowMs + ms; nowMs < endMs; ) {
            pass(TICK_MS);
            if (inSync().size() < minInSync) {
                throw new AssertionError("only " + inSync() + " are in sync at " + nowMs + " ms");
            }
        }
    }

    /** All threads stand still for so long. */
    void pass(long ms) {
        nowMs += ms;
        nodes.forEach(node -> node.tick(ms));
    }
}
