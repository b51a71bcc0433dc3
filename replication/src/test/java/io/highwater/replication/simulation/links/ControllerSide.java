package io.highwater.replication.simulation.links;

import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.InSyncReplicasProposal.Member;
import io.highwater.replication.ProposalAnswer;
import io.highwater.replication.health.BrokerHistory;
import io.highwater.replication.health.BrokerHistory.Presence;
import io.highwater.replication.health.BrokerHistory.Registration;
import io.highwater.replication.health.ClusterHealth;
import io.highwater.replication.health.Copy;
import io.highwater.replication.health.FailureDetector;
import io.highwater.replication.health.FencingEffect;
import io.highwater.replication.health.FencingEffect.ConnectTo;
import io.highwater.replication.health.FencingEffect.Dismiss;
import io.highwater.replication.health.FencingEffect.EndSession;
import io.highwater.replication.health.FencingEffect.Fence;
import io.highwater.replication.health.FencingEffect.Outcome;
import io.highwater.replication.health.FencingSettings;
import io.highwater.replication.health.HealthReport;
import io.highwater.replication.health.Reports;
import io.highwater.replication.simulation.PartitionRegistration;
import io.highwater.replication.simulation.links.Metadata.Registered;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Kafka's controller, with what the product's {@code ControllerWatch} and {@code EarlyFencing} add to it. */
final class ControllerSide implements FencingEffect.Performer {
    private static final long GRACE_MS = 200;
    private static final long CHECK_MS = 200;
    private static final long PROBE_MS = 1_000;
    private static final long STALLED_MS = 1_000;
    private static final long RETURNS_EVERY_MS = 5_000;

    private final Node node;
    private final Voter voter;
    private final ClusterHealth health = new ClusterHealth(World.HEARTBEAT_MS, BrokerHistory.FIRST_WAIT_MS);
    private final FailureDetector detector;
    private final Map<Integer, Long> sessionEndsMs = new TreeMap<>();
    private Reports reports = Reports.NONE;
    private boolean wasActive;
    private int unanswered;
    private long answeredAtMs;
    private long checkedAtMs;
    private long nextTickMs;
    private long nextReturnsMs;

    record Heartbeat(int id, long epoch, long offset, boolean wantsFence, HealthReport report) {}

    record Pulse(boolean isFenced, Reports reports, long committedOffset) {}

    /** @param refusal null if the controller agrees */
    record Altered(@Nullable ProposalAnswer refusal, PartitionRegistration state) {}

    ControllerSide(Node node) {
        this.node = node;
        this.voter = node.voter;
        this.detector =
                new FailureDetector(new FencingSettings(node.id, GRACE_MS, World.HEARTBEAT_MS, World.SESSION_MS));
    }

    // Requests. An empty reply means NOT_CONTROLLER.

    void onHeartbeat(Heartbeat beat, Connection connection, Consumer<Optional<Pulse>> reply) {
        int id = beat.id();
        if (voter.committed().broker(id).epoch() == beat.epoch()) {
            health.onHeartbeat(id, beat.epoch(), beat.report(), node.nowMs());
            watch(beat, connection);
            detector.onReport(id, beat.report());
        }
        Metadata next = voter.latest();
        Registered known = next.broker(id);
        if (isActive() && known.epoch() == beat.epoch()) {
            sessionEndsMs.put(id, node.nowMs() + World.SESSION_MS);
            boolean isFenced = beat.wantsFence() || beat.offset() < beat.epoch();
            if (isFenced != known.isFenced()) {
                next = next.withBroker(id, new Registered(known.epoch(), known.process(), isFenced));
            }
        }
        answeredAtMs = unanswered++ == 0 ? node.nowMs() : answeredAtMs;
        decide(next, !next.isActive(id), answer -> {
            unanswered--;
            answeredAtMs = node.nowMs();
            reply.accept(answer.map(isFenced -> new Pulse(
                    isFenced,
                    reports.complainOf(id) ? reports : reports.only(node.id),
                    voter.committed().offset())));
        });
    }

    /** Replies with the broker epoch, or -1 while the process before has a session. */
    void onRegistration(int id, int process, Consumer<Optional<Long>> reply) {
        Metadata now = voter.latest();
        Registered known = now.broker(id);
        if (!isActive() || known.process() == process) {
            decide(now, known.epoch(), reply);
        } else if (sessionEndsMs.containsKey(id)) {
            detector.onReplacementRefused(id, known.epoch(), node.nowMs());
            check();
            decide(now, -1L, reply);
        } else {
            decide(now.withBroker(id, new Registered(now.offset() + 1, process, true)), now.offset() + 1, reply);
        }
    }

    void onProposal(int id, int partition, InSyncReplicasProposal proposal, Consumer<Optional<Altered>> reply) {
        Metadata now = voter.latest();
        PartitionRegistration state = now.state(partition);
        if (state.leader() != id
                || state.leaderEpoch() != proposal.leaderEpoch()
                || state.partitionEpoch() != proposal.partitionEpoch()) {
            decide(now, new Altered(ProposalAnswer.SUPERSEDED, state), reply);
        } else if (proposal.members().stream().allMatch(member -> isEligible(member, now))) {
            Metadata next = now.withInSync(
                    partition,
                    proposal.members().stream().map(Member::replicaId).toList());
            decide(next, new Altered(null, next.state(partition)), reply);
        } else {
            decide(now, new Altered(ProposalAnswer.REJECTED, state), reply);
        }
    }

    private static boolean isEligible(Member member, Metadata metadata) {
        Registered known = metadata.broker(member.replicaId());
        return !known.isFenced() && (member.brokerEpoch() == -1 || member.brokerEpoch() == known.epoch());
    }

    /** @param isLost by partition */
    void onDirectories(int id, long epoch, Map<Integer, Boolean> isLost, Consumer<Optional<Boolean>> reply) {
        Metadata next = voter.latest();
        if (next.broker(id).epoch() == epoch) {
            for (Map.Entry<Integer, Boolean> each : isLost.entrySet()) {
                next = next.withDirectory(each.getKey(), id, each.getValue());
            }
        }
        decide(next, true, reply);
    }

    private <T> void decide(Metadata next, T answer, Consumer<Optional<T>> reply) {
        if (isActive()) {
            voter.write(next, isCommitted -> reply.accept(isCommitted ? Optional.of(answer) : Optional.empty()));
        } else {
            reply.accept(Optional.empty());
        }
    }

    /** A controller that has become active gives each broker that is not fenced a new session. */
    private boolean isActive() {
        if (voter.isActive() != wasActive) {
            wasActive = !wasActive;
            sessionEndsMs.clear();
            World.BROKERS.stream()
                    .filter(id -> wasActive && voter.latest().isActive(id))
                    .forEach(id -> sessionEndsMs.put(id, node.nowMs() + World.SESSION_MS));
        }
        return wasActive;
    }

    // Time.

    void onTick() {
        long nowMs = node.nowMs();
        for (int id : World.BROKERS) {
            if (isActive() && sessionEndsMs.getOrDefault(id, Long.MAX_VALUE) <= nowMs) {
                sessionEndsMs.remove(id);
                fence(id, "its session has ended", isCommitted -> {});
            }
        }
        if (nowMs >= nextTickMs) {
            nextTickMs = nowMs + CHECK_MS;
            Map<Integer, Registration> registered = new HashMap<>();
            voter.committed()
                    .brokers()
                    .forEach((id, known) -> registered.put(
                            id, new Registration(known.epoch(), known.isFenced() ? Presence.AWAY : Presence.SERVES)));
            health.onBrokers(registered, nowMs);
            reports = health.reports(nowMs);
            if (World.BROKERS.contains(node.id) && !isActive()) {
                node.broker().session.received().byBroker().forEach(detector::onReport);
            }
            returnLeaders(nowMs);
            check();
        }
    }

    private void returnLeaders(long nowMs) {
        if (nowMs < nextReturnsMs || !isActive()) {
            return;
        }
        nextReturnsMs = nowMs + RETURNS_EVERY_MS;
        health.mayLeadAgain(nowMs).forEach((id, complaining) -> {
            if (Collections.disjoint(complaining, voter.latest().state(id - 1).inSync())) {
                voter.write(voter.latest().withPreferredLeader(id - 1), isCommitted -> {});
            }
        });
    }

    private void fence(int id, String why, Consumer<Boolean> onEnd) {
        Metadata now = voter.latest();
        Registered known = now.broker(id);
        node.world.say("controller %d fences %d: %s", node.id, id, why);
        Registered fenced = new Registered(known.epoch(), known.process(), true);
        voter.write(known.isFenced() ? now : now.withBroker(id, fenced), onEnd);
    }

    // Early fencing.

    private void watch(Heartbeat beat, Connection connection) {
        detector.onHeartbeat(beat.id(), beat.epoch(), connection.id, node.nowMs());
        connection.server.onEnd(isOrderly -> {
            if (isOrderly) {
                detector.onConnectionEnded(beat.id(), connection.id, node.nowMs());
            } else {
                detector.onConnectionBroke(beat.id(), connection.id);
            }
            check();
        });
    }

    private void check() {
        if (!node.world.isEarly) {
            return;
        }
        long nowMs = node.nowMs();
        if (unanswered > 0 && nowMs - answeredAtMs >= STALLED_MS) {
            detector.onOwnPause(nowMs - checkedAtMs, nowMs);
        }
        checkedAtMs = nowMs;
        Voter.Contact contact = voter.contact();
        if (contact != null) {
            detector.onLeaderContact(contact.id(), contact.atMs(), contact.hasEnded());
        }
        Metadata metadata = voter.committed();
        Map<Integer, Long> unfenced = new HashMap<>();
        metadata.brokers().forEach((id, known) -> {
            if (!known.isFenced()) {
                unfenced.put(id, known.epoch());
            }
        });
        IntPredicate mayFence = id -> health.mayFenceSilent(id, () -> inSyncOn(id, metadata), nowMs);
        detector.onCheck(isActive(), unfenced, mayFence, nowMs).forEach(effect -> effect.performBy(this));
        long dueMs = Math.min(detector.nextAttemptMs(), detector.nextFencingMs());
        if (dueMs < nextTickMs) {
            node.later(Math.max(1, dueMs - nowMs), () -> {
                if (checkedAtMs == nowMs) {
                    check();
                }
            });
        }
    }

    private static Stream<Copy> inSyncOn(int id, Metadata metadata) {
        return IntStream.range(0, metadata.partitions().size())
                .filter(partition -> metadata.state(partition).inSync().contains(id))
                .mapToObj(partition -> metadata.copy(partition, id, true, false));
    }

    @Override
    public void perform(ConnectTo connectTo) {
        AtomicBoolean hasEnded = new AtomicBoolean();
        Consumer<Outcome> end = outcome -> {
            if (!hasEnded.getAndSet(true)) {
                detector.onConnectResult(connectTo, outcome, node.nowMs()).forEach(effect -> effect.performBy(this));
                check();
            }
        };
        node.dial(connectTo.brokerId(), isAccepted -> end.accept(isAccepted ? Outcome.CONNECTED : Outcome.REFUSED));
        node.later(PROBE_MS, () -> end.accept(Outcome.UNCLEAR));
    }

    @Override
    public void perform(Fence fence) {
        if (!isActive() || voter.latest().broker(fence.brokerId()).epoch() != fence.brokerEpoch()) {
            detector.onFencingFailed(fence, node.nowMs());
            return;
        }
        sessionEndsMs.put(fence.brokerId(), node.nowMs() + World.SESSION_MS);
        fence(fence.brokerId(), fence.cause().name(), isCommitted -> {
            if (isCommitted) {
                detector.onFenced(fence);
            } else {
                detector.onFencingFailed(fence, node.nowMs());
            }
        });
    }

    @Override
    public void perform(EndSession endSession) {
        if (!voter.latest().isActive(endSession.brokerId())) {
            sessionEndsMs.remove(endSession.brokerId());
        }
    }

    @Override
    public void perform(Dismiss dismiss) {}
}
