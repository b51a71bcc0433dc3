package io.highwater.replication.simulation.links;

import io.highwater.replication.health.HealthReport;
import io.highwater.replication.health.Reports;
import io.highwater.replication.health.Verdict;
import io.highwater.replication.simulation.links.ControllerSide.Heartbeat;
import io.highwater.replication.simulation.links.ControllerSide.Pulse;
import java.util.Optional;
import java.util.function.LongConsumer;

/** A broker's registration and heartbeats, as in {@code BrokerSession}. */
final class Session {
    private static final long IMPATIENT_MS = 200;

    private final Node node;
    private final ControllerLine line;
    private long epoch;
    private boolean isFenced;
    private boolean wantsFence;
    private HealthReport report = HealthReport.NO_TROUBLE;
    private HealthReport answered = HealthReport.NO_TROUBLE;
    private Reports received = Reports.NONE;
    private long receivedAtMs;
    private boolean sendAgain;
    private int timer;
    private int controller;

    Session(Node node) {
        this.node = node;
        this.line = new ControllerLine(node);
        this.isFenced = node.process > 0;
        this.epoch = isFenced ? -1 : node.voter.committed().broker(node.id).epoch();
        this.controller = node.voter.leader();
    }

    void start() {
        if (epoch >= 0) {
            beatIn(node.world.random.nextInt((int) World.HEARTBEAT_MS));
            return;
        }
        line.<Long>ask(
                () -> (server, on, reply) -> server.controller().onRegistration(node.id, node.process, reply), got -> {
                    epoch = got;
                    node.broker().onMetadata();
                    node.later(IMPATIENT_MS, got < 0 ? this::start : this::beat);
                });
    }

    long epoch() {
        return epoch;
    }

    boolean isFenced() {
        return isFenced;
    }

    boolean hasReported(HealthReport latest) {
        return answered.equals(latest);
    }

    Reports received() {
        return node.nowMs() - receivedAtMs <= 2 * World.HEARTBEAT_MS ? received : Reports.NONE;
    }

    /** News are sent at once, and a new controller hears of this broker at once. */
    void onTick(Verdict verdict) {
        line.onTick();
        if (verdict.wantsFence() != wantsFence
                || !verdict.report().equals(report)
                || node.voter.leader() != controller) {
            wantsFence = verdict.wantsFence();
            report = verdict.report();
            controller = node.voter.leader();
            beat();
        }
    }

    /** Tells what the controller had committed when it answered a heartbeat that is sent from now on. */
    void renew(LongConsumer onCommittedOffset) {
        line.<Pulse>ask(this::request, pulse -> {
            onPulse(pulse);
            onCommittedOffset.accept(pulse.committedOffset());
        });
    }

    private void beat() {
        sendAgain = line.isBusy();
        if (!sendAgain && epoch >= 0) {
            timer++;
            HealthReport sent = report;
            line.<Pulse>ask(this::request, pulse -> {
                answered = sent;
                onPulse(pulse);
            });
        }
    }

    private Line.Request<Optional<Pulse>> request() {
        Heartbeat beat = new Heartbeat(node.id, epoch, node.voter.committed().offset(), wantsFence, report);
        return (server, on, reply) -> server.controller().onHeartbeat(beat, on, reply);
    }

    private void onPulse(Pulse pulse) {
        isFenced = pulse.isFenced();
        received = pulse.reports();
        receivedAtMs = node.nowMs();
        beatIn(sendAgain ? 0 : isFenced == wantsFence ? World.HEARTBEAT_MS : IMPATIENT_MS);
    }

    private void beatIn(long delayMs) {
        int number = ++timer;
        node.later(delayMs, () -> {
            if (timer == number) {
                beat();
            }
        });
    }
}
