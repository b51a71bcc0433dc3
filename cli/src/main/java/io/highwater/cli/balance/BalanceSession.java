package io.highwater.cli.balance;

import io.highwater.broker.cluster.balance.BalanceCommand;
import io.highwater.broker.cluster.balance.BalanceCommand.Kind;
import io.highwater.broker.cluster.balance.BalanceReport;
import io.highwater.broker.cluster.balance.BalanceReport.Draining;
import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.broker.cluster.balance.plan.MoveStatus;
import io.highwater.broker.cluster.balance.plan.PlanPreview;
import io.highwater.broker.cluster.balance.plan.StopCheck;
import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Retry;
import java.io.PrintStream;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One run of {@code drain}, {@code balance} or {@code can-stop}. Each method returns the exit code. */
public final class BalanceSession {
    /** The work is not done, or the node cannot stop. */
    public static final int NOT_NOW = 3;

    private static final long POLL_MS = 500;

    /** The command ends if nothing can advance, or no broker answers, for so long. The request stays. */
    private static final long PATIENCE_MS = 60_000;

    /** A broker cordons itself with a heartbeat, and ends that in the same way. It needs metadata version 4.3. */
    private static final long CORDON_MS = 10_000;

    private final BalanceClient client;
    private final BalancePrinter printer;

    /** Prints sentences, or with {@code json} an object on each line. */
    public BalanceSession(BalanceClient client, PrintStream out, boolean json) {
        this.client = client;
        this.printer = new BalancePrinter(out, json, client::clusterFields);
    }

    /** Says which cluster the next step is for. In JSON, each object says that. */
    public void nameCluster() throws InterruptedException {
        printer.say(client.introduceCluster());
    }

    /** Prints the plan of a drain, or with a null {@code drain} of a balance, and stores nothing. */
    public int dryRun(int broker, @Nullable Drain drain) throws InterruptedException {
        printer.plan(plan(broker, drain), true);
        return 0;
    }

    /** Stores the request to drain, and waits until the broker is empty, if {@code waits}. */
    public int drain(int broker, Drain drain, boolean waits) throws InterruptedException {
        printer.plan(plan(broker, drain), false);
        client.order(new BalanceCommand(Kind.DRAIN, broker, drain));
        return waits ? await(broker) : leave();
    }

    /** Waits until a broker that is being drained is empty. */
    public int await(int broker) throws InterruptedException {
        long cordonEndMs = Clock.SYSTEM.monotonicMs() + CORDON_MS;
        return follow(report -> drainEnd(broker, report, cordonEndMs));
    }

    /** Stores the request to balance, and waits until it is fulfilled, if {@code waits}. */
    public int balance(boolean waits) throws InterruptedException {
        printer.plan(plan(0, null), false);
        client.order(BalanceCommand.of(Kind.BALANCE, 0));
        return waits ? follow(this::balanceEnd) : leave();
    }

    /** Deletes the request to drain this broker, or with null the one to balance. */
    public int cancel(@Nullable Integer broker) throws InterruptedException {
        client.order(
                broker == null
                        ? BalanceCommand.of(Kind.CANCEL_BALANCE, 0)
                        : BalanceCommand.of(Kind.CANCEL_DRAIN, broker));
        Retry.every(POLL_MS, CORDON_MS / 2, Clock.SYSTEM).until(() -> !isStillAffected(broker, client.status()));
        printer.say("The request is cancelled. Replicas that have moved stay where they are.");
        return status();
    }

    private static boolean isStillAffected(@Nullable Integer drained, BalanceReport report) {
        return !report.moves().running().isEmpty()
                || (drained != null && report.cordoned().contains(drained));
    }

    /** Prints the requests, and how far the moves are. */
    public int status() throws InterruptedException {
        printer.status(client.status());
        return 0;
    }

    /** Asks until the node can stop, for at most {@code waitMs}. */
    public int canStop(int node, long waitMs) throws InterruptedException {
        Retry.Pauses pauses = Retry.every(2 * POLL_MS, waitMs, Clock.SYSTEM).begin();
        String told = "";
        while (true) {
            String reason;
            try {
                StopCheck check = client.ask(BalanceCommand.of(Kind.CAN_STOP, node), StopCheck.class);
                if (check.canStop() || pauses.isOver()) {
                    printer.stopCheck(check);
                    return check.canStop() ? 0 : NOT_NOW;
                }
                reason = String.join(" ", check.reasons());
            } catch (BalanceClient.Failure e) {
                if (!e.mayPass || pauses.isOver()) {
                    throw e;
                }
                reason = String.valueOf(e.getMessage());
            }
            if (!reason.equals(told)) {
                printer.say("Waiting. " + reason);
                told = reason;
            }
            pauses.pause();
        }
    }

    private PlanPreview plan(int broker, @Nullable Drain drain) throws InterruptedException {
        PlanPreview plan = client.ask(
                drain == null
                        ? BalanceCommand.of(Kind.PLAN_BALANCE, 0)
                        : new BalanceCommand(Kind.PLAN_DRAIN, broker, drain),
                PlanPreview.class);
        if (plan.refusal() != null) {
            throw new BalanceClient.Failure(plan.refusal(), false);
        }
        return plan;
    }

    private int leave() throws InterruptedException {
        printer.progress(client.status());
        printer.say("The request is stored. --status shows how far it is.");
        return 0;
    }

    private int follow(Function<BalanceReport, @Nullable Integer> end) throws InterruptedException {
        return follow(end, "--cancel");
    }

    /**
     * @param end the exit code if a report shows the end, or else null
     * @param cancel what ends the request
     */
    int follow(Function<BalanceReport, @Nullable Integer> end, String cancel) throws InterruptedException {
        Retry polls = Retry.every(POLL_MS, PATIENCE_MS, Clock.SYSTEM);
        Retry.Pauses pauses = polls.begin();
        MoveStatus last = MoveStatus.IDLE;
        while (true) {
            String trouble = "Nothing can advance.";
            try {
                BalanceReport report = client.status();
                printer.progress(report);
                Integer code = end.apply(report);
                if (code != null) {
                    return code;
                }
                if (!report.moves().stalled() && !report.moves().equals(last)) {
                    pauses = polls.begin();
                }
                last = report.moves();
            } catch (BalanceClient.Failure e) {
                if (!e.mayPass) {
                    throw e;
                }
                trouble = String.valueOf(e.getMessage());
            }
            if (!pauses.pause()) {
                printer.say(trouble + " The request stays, and goes on by itself when it can; " + cancel + " ends it.");
                return NOT_NOW;
            }
        }
    }

    private @Nullable Integer drainEnd(int broker, BalanceReport report, long cordonEndMs) {
        Draining drain = report.drains().stream()
                .filter(each -> each.broker() == broker)
                .findFirst()
                .orElse(null);
        if (drain == null) {
            boolean isGone = !report.brokers().contains(broker);
            printer.say(isGone ? "Broker " + broker + " is empty and unregistered." : "The drain was cancelled.");
            return isGone ? 0 : NOT_NOW;
        }
        if (drain.replicas() > 0 || (drain.unregister() && !drain.running())) {
            return null;
        }
        if (drain.running() && !report.cordoned().contains(broker)) {
            if (Clock.SYSTEM.monotonicMs() < cordonEndMs) {
                return null;
            }
            printer.say(
                    "Broker " + broker + " is empty, but does not cordon itself, so new topics can get replicas there."
                            + " Stop it, and run this command again before you give up its disks.");
            return NOT_NOW;
        }
        printer.say("Broker " + broker + " is empty and may go."
                + (drain.unregister() ? " It is unregistered once it has stopped." : "")
                + " If it is also a controller, ask highwater can-stop " + broker + " first.");
        return 0;
    }

    private @Nullable Integer balanceEnd(BalanceReport report) {
        if (StoredMoves.ASKED.equals(report.balance())) {
            return null;
        }
        if (StoredMoves.DONE.equals(report.balance())) {
            printer.say("The cluster is balanced.");
            return 0;
        }
        printer.say(
                report.balance() == null
                        ? "The request was cancelled."
                        : "The request has ended, but the cluster may not be even. " + report.balance());
        return NOT_NOW;
    }
}
