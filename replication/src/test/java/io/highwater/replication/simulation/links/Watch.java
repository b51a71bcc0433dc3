package io.highwater.replication.simulation.links;

import io.highwater.replication.DiskHealth;
import io.highwater.replication.health.BrokerHealth;
import io.highwater.replication.health.Copy;
import io.highwater.replication.health.Signs;
import io.highwater.replication.health.Trouble;
import io.highwater.replication.health.Verdict;
import io.highwater.replication.simulation.PartitionRegistration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Feeds the real {@link BrokerHealth} and acts on its verdicts, step for step as {@code HealthWatch} does. */
final class Watch {
    private static final long SLOW_TICK_MS = 1_000;
    private static final long PROBE_EVERY_MS = 500;
    private static final long OVERDUE_MS = 1_500;
    private static final long CONFIRMED_AFTER_MS = 1_500;
    private static final long MAX_UNCONFIRMED_MS = 5_000;
    private static final int MAX_RESIGNATIONS = 5;
    private static final long RESIGN_EVERY_MS = 3_000;

    private final Node node;
    private final BrokerSide broker;
    private final BrokerHealth health;
    private final DiskHealth disk = new DiskHealth();
    private final Map<Integer, Line> questions = new TreeMap<>();
    private final Map<Integer, Long> askedAtMs = new HashMap<>();
    private final Set<Integer> unanswered = new HashSet<>();
    private final Set<Integer> followers = new HashSet<>();
    private final Set<Integer> returning = new HashSet<>();
    private Verdict verdict = Verdict.WELL;
    private long nextSlowTickMs;
    private long probeFromMs;
    private long handedOverAtMs;
    private long heldAtMs;
    private int resignations;
    private long resignedAtMs;

    Watch(Node node, BrokerSide broker) {
        this.node = node;
        this.broker = broker;
        this.health = new BrokerHealth(node.id, World.SESSION_MS, node.nowMs());
        this.probeFromMs = node.nowMs();
    }

    Verdict verdict() {
        return verdict;
    }

    void onTick() {
        long nowMs = node.nowMs();
        boolean isSlowTick = nowMs >= nextSlowTickMs;
        if (isSlowTick) {
            nextSlowTickMs = nowMs + SLOW_TICK_MS;
            findNeighbours();
        }
        Signs signs = signs(nowMs);
        boolean isUrgent = health.wantsAnswers(signs);
        ask(isUrgent ? otherBrokers() : returning, isUrgent ? 0 : SLOW_TICK_MS, nowMs);
        Verdict before = verdict;
        verdict = health.onTick(signs, this::copies, node.world.isEarly, nowMs);
        if (node.world.isTraced && !verdict.equals(before)) {
            node.world.say("%d: %s", node.id, verdict);
        }
        giveUp(before.givenUp(), nowMs);
        act(before, nowMs);
        if (isSlowTick || !verdict.silentFollowers().equals(before.silentFollowers())) {
            for (int id : verdict.silentFollowers()) {
                broker.withDisk(() -> broker.replicas.values().forEach(each -> each.onFollowerDisconnected(id)));
            }
        }
    }

    private void findNeighbours() {
        followers.clear();
        returning.clear();
        for (Replica replica : broker.replicas.values()) {
            PartitionRegistration state = replica.state();
            if (state != null && replica.leads()) {
                followers.addAll(state.inSync());
            }
            if (state != null && state.leader() != state.replicas().get(0)) {
                returning.add(state.replicas().get(0));
            }
        }
        followers.remove(node.id);
        returning.removeIf(id -> id == node.id || !broker.isActive(id));
    }

    private Signs signs(long nowMs) {
        if (!broker.hangs() && nowMs >= probeFromMs) {
            disk.onProbe(Math.max(0, nowMs - probeFromMs - Node.TICK_MS));
            probeFromMs = Math.max(nowMs, probeFromMs + PROBE_EVERY_MS);
        }
        disk.onTick(Node.TICK_MS, nowMs > probeFromMs, 0);
        Set<Integer> unreachable = broker.unreachableLeaders();
        for (int id : unanswered) {
            if (returning.contains(id)) {
                unreachable.add(id);
            }
        }
        return new Signs(
                node.world.isEarly ? disk.state() : DiskHealth.State.WELL,
                node.world.isEarly && broker.isFull(),
                broker.fetches.links.look(followers, nowMs),
                unreachable,
                node.voter.hasController(),
                broker.session.received());
    }

    private Set<Integer> otherBrokers() {
        return World.BROKERS.stream()
                .filter(id -> id != node.id && broker.isActive(id))
                .collect(Collectors.toSet());
    }

    private void ask(Set<Integer> brokers, long everyMs, long nowMs) {
        questions.forEach((id, line) -> {
            if (line.isBusy() && nowMs - askedAtMs.getOrDefault(id, 0L) >= OVERDUE_MS) {
                onNoAnswer(id);
            }
        });
        unanswered.retainAll(brokers);
        for (int id : brokers) {
            Line line = questions.computeIfAbsent(id, added -> new Line(node, Line.Use.QUESTIONS));
            if (!line.isBusy() && nowMs - askedAtMs.getOrDefault(id, 0L) >= everyMs) {
                askedAtMs.put(id, nowMs);
                line.<Boolean>call(
                        id,
                        0,
                        (server, on, reply) -> server.broker().watch.answer(reply),
                        isWell -> {
                            unanswered.remove(id);
                            health.onAnswer(id, isWell, nowMs);
                        },
                        failure -> onNoAnswer(id));
            }
        }
    }

    private void answer(Consumer<Boolean> reply) {
        broker.withDisk(() -> reply.accept(disk.state() == DiskHealth.State.WELL && !broker.isFull()));
    }

    private void onNoAnswer(int id) {
        unanswered.add(id);
        health.onNoAnswer(id);
    }

    private List<Copy> copies() {
        boolean controllerAnswers = broker.directories.isConfirmed() || node.nowMs() - heldAtMs < MAX_UNCONFIRMED_MS;
        List<Copy> copies = new ArrayList<>();
        for (int partition : broker.replicas.keySet()) {
            copies.add(broker.metadata().copy(partition, node.id, !broker.isFull(), controllerAnswers));
        }
        return copies;
    }

    private void giveUp(Set<String> before, long nowMs) {
        if (before.isEmpty() && verdict.givenUp().isEmpty()) {
            return;
        }
        for (Replica replica : broker.replicas.values()) {
            String name = String.valueOf(replica.partition);
            boolean isGivenUp = verdict.givenUp().contains(name);
            replica.setPaused(isGivenUp && verdict.pausesGivenUp());
            if (isGivenUp && !before.contains(name)) {
                heldAtMs = broker.directories.isConfirmed() ? nowMs : heldAtMs;
                broker.directories.hold(replica.partition);
            } else if (!isGivenUp && before.contains(name)) {
                broker.directories.release(replica.partition);
            }
        }
    }

    private void act(Verdict before, long nowMs) {
        if (verdict.isAway() && !before.isAway()) {
            handedOverAtMs = nowMs;
            resignations = 0;
        }
        boolean isConfirmed = verdict.wantsFence() ? broker.session.isFenced() : broker.directories.isConfirmed();
        boolean isOut = verdict.isAway() && (isConfirmed || nowMs - handedOverAtMs >= CONFIRMED_AFTER_MS);
        boolean beginsToSendAway = verdict.sendsClientsAway() && !before.sendsClientsAway();
        broker.setDoorClosed(beginsToSendAway || (isOut && verdict.trouble() == Trouble.DISK_HANGS));
        boolean mayResign =
                resignations == 0 || (resignations < MAX_RESIGNATIONS && nowMs - resignedAtMs >= RESIGN_EVERY_MS);
        if (isOut && verdict.trouble().isStalledDisk() && mayResign && node.voter.isActive()) {
            resignations++;
            resignedAtMs = nowMs;
            node.voter.resign();
        }
    }
}
