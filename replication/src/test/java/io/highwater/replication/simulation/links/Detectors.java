package io.highwater.replication.simulation.links;

import io.highwater.replication.DiskHealth;
import io.highwater.replication.health.ControllerContact;
import io.highwater.replication.health.Copy;
import io.highwater.replication.health.LocalBroker;
import io.highwater.replication.health.Reports;
import io.highwater.replication.health.Verdict;
import io.highwater.replication.simulation.PartitionRegistration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Connects the real {@link HealthLoop} to a simulated broker. */
final class Detectors implements LocalBroker {
    private static final long PROBE_EVERY_MS = 500;
    private static final long MAX_UNCONFIRMED_MS = 5_000;

    private final Node node;
    private final BrokerSide broker;
    private final DiskHealth disk = new DiskHealth();
    private final Map<Integer, Line> questions = new TreeMap<>();
    private Verdict verdict = Verdict.WELL;
    private long leaseEndMs = Long.MAX_VALUE;
    private long probeFromMs;
    private long heldAtMs;

    Detectors(Node node, BrokerSide broker) {
        this.node = node;
        this.broker = broker;
        this.probeFromMs = node.nowMs();
    }

    Verdict verdict() {
        return verdict;
    }

    long leaseEndMs() {
        return leaseEndMs;
    }

    @Override
    public Overview overview() {
        Overview overview = new Overview(
                new HashSet<>(),
                new HashSet<>(),
                broker.replicas.values().stream().anyMatch(Replica::hasUnreplicatedWrites));
        for (Replica replica : broker.replicas.values()) {
            PartitionRegistration state = replica.state();
            if (state != null && replica.leads()) {
                overview.followers().addAll(state.inSync());
            }
            if (state != null && state.leader() != state.replicas().get(0)) {
                overview.returning().add(state.replicas().get(0));
            }
        }
        return overview;
    }

    @Override
    public DiskHealth.State disk(long elapsedMs) {
        long nowMs = node.nowMs();
        if (!broker.hangs() && nowMs >= probeFromMs) {
            disk.onProbe(Math.max(0, nowMs - probeFromMs - elapsedMs));
            probeFromMs = Math.max(nowMs, probeFromMs + PROBE_EVERY_MS);
        }
        boolean isProbing = nowMs > probeFromMs;
        disk.onTick(isProbing ? Math.min(elapsedMs, nowMs - probeFromMs) : elapsedMs, isProbing, 0);
        return node.world.isEarly ? disk.state() : DiskHealth.State.WELL;
    }

    @Override
    public boolean areDisksCalm() {
        return disk.isCalm();
    }

    @Override
    public boolean isFull() {
        return node.world.isEarly && broker.isFull();
    }

    @Override
    public Set<Integer> unreachableLeaders() {
        return broker.unreachableLeaders();
    }

    @Override
    public ControllerContact controller() {
        return new ControllerContact(
                node.voter.hasController(),
                node.voter.isActive(),
                false,
                broker.session.isFenced(),
                broker.directories.isConfirmed(),
                broker.session.hasReported(verdict.report()));
    }

    @Override
    public Reports reports() {
        return broker.session.received();
    }

    @Override
    public Set<Integer> otherActiveBrokers() {
        return World.BROKERS.stream()
                .filter(id -> id != node.id && broker.isActive(id))
                .collect(Collectors.toSet());
    }

    @Override
    public List<Copy> copies(DiskHealth.State state, long nowMs) {
        boolean controllerAnswers = broker.directories.isConfirmed() || nowMs - heldAtMs < MAX_UNCONFIRMED_MS;
        return broker.replicas.values().stream()
                .map(replica -> broker.metadata()
                        .copy(replica.partition, node.id, !broker.isFull(), controllerAnswers)
                        .withUncommittedAcks(replica.hasUncommittedAcks()))
                .toList();
    }

    @Override
    public Supplier<Answer> ask(int brokerId) {
        AtomicReference<Answer> answer = new AtomicReference<>(Answer.PENDING);
        questions
                .computeIfAbsent(brokerId, added -> new Line(node, Line.Use.QUESTIONS))
                .<Answer>call(
                        brokerId,
                        0,
                        (server, on, reply) -> server.broker().watch.answer(reply),
                        answer::set,
                        failure -> answer.set(Answer.FAILED));
        return () -> Objects.requireNonNull(answer.get());
    }

    @Override
    public Supplier<Answer> confirmRoles() {
        AtomicLong committed = new AtomicLong(Long.MAX_VALUE);
        broker.session.renew(committed::set);
        return () -> broker.metadata().offset() >= committed.get() && !broker.hangs() ? Answer.WELL : Answer.PENDING;
    }

    private void answer(Consumer<Answer> reply) {
        broker.withDisk(() ->
                reply.accept(disk.state() == DiskHealth.State.WELL && !broker.isFull() ? Answer.WELL : Answer.UNWELL));
    }

    @Override
    public void perform(Verdict next, long nextLeaseEndMs, long nowMs) {
        Verdict before = verdict;
        verdict = next;
        leaseEndMs = nextLeaseEndMs;
        if (node.world.isTraced && !verdict.equals(before)) {
            node.world.say("%d: %s", node.id, verdict);
        }
        giveUp(before.givenUp(), nowMs);
        broker.setDoorClosed(verdict.closesListeners());
        if (verdict.sendsClientsAway() && !before.sendsClientsAway()) {
            node.world.writers.forEach(idempotent -> idempotent.onDisconnected(node.id));
        }
        if (verdict.resigns()) {
            node.voter.resign();
        }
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

    @Override
    public void tellLeaders(Set<Integer> silentFollowers) {
        for (int id : silentFollowers) {
            broker.withDisk(() -> broker.replicas.values().forEach(each -> each.onFollowerDisconnected(id)));
        }
    }
}
