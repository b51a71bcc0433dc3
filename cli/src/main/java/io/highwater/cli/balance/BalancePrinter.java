package io.highwater.cli.balance;

import io.highwater.broker.cluster.balance.BalanceReport;
import io.highwater.broker.cluster.balance.BalanceReport.Draining;
import io.highwater.broker.cluster.balance.plan.MoveStatus;
import io.highwater.broker.cluster.balance.plan.PlanPreview;
import io.highwater.broker.cluster.balance.plan.StopCheck;
import io.highwater.broker.cluster.balance.state.MoveJson;
import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.text.Phrases;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Prints plans and progress, as sentences or as one line of JSON each. */
final class BalancePrinter {

    private final PrintStream out;
    private final boolean json;
    private final Supplier<Map<String, String>> cluster;
    private List<String> lastProgress = List.of();

    /** @param cluster the members that each JSON object gets to name its cluster */
    BalancePrinter(PrintStream out, boolean json, Supplier<Map<String, String>> cluster) {
        this.out = out;
        this.json = json;
        this.cluster = cluster;
    }

    /** Not in JSON, whose readers have the last status and the exit code. */
    void say(String sentence) {
        if (!json) {
            out.println(Phrases.printable(sentence));
        }
    }

    void plan(PlanPreview plan, boolean withMoves) {
        if (withMoves) {
            print(plan);
            for (PlanPreview.Listed move : plan.moves()) {
                say(move.topic() + "-" + move.partition() + "  " + move.from() + " -> " + move.to() + "  "
                        + (Set.copyOf(move.from()).equals(Set.copyOf(move.to()))
                                ? "leader only"
                                : Phrases.size(move.bytes())));
            }
            if (plan.partitions() > plan.moves().size()) {
                say("... and " + (plan.partitions() - plan.moves().size()) + " more");
            }
        }
        if (plan.underWay() > 0) {
            say(count(plan.underWay(), "reassignment") + " under way already.");
        }
        if (plan.partitions() == 0) {
            say(plan.underWay() > 0 ? "Nothing else can be planned now." : "Nothing has to move.");
        }
        if (plan.copies() > 0) {
            String time = plan.seconds() < 2 ? "a few seconds" : "at least " + Phrases.duration(plan.seconds() * 1000);
            say(count(plan.copies(), "replica") + " to copy, " + Phrases.size(plan.bytes()) + ", in " + time + ".");
        }
        if (plan.reorders() > 0) {
            say("Only another preferred leader for " + count(plan.reorders(), "partition") + ".");
        }
        plan.brokers().forEach(this::holding);
        plan.notes().forEach(this::say);
    }

    private void holding(PlanPreview.Holding broker) {
        say(String.format(
                Locale.ROOT,
                "  broker %d: %10s -> %10s, %d -> %s",
                broker.broker(),
                Phrases.size(broker.bytesBefore()),
                Phrases.size(broker.bytesAfter()),
                broker.replicasBefore(),
                count(broker.replicasAfter(), "replica")));
    }

    /** Prints what has changed since the last call. */
    void progress(BalanceReport report) {
        List<String> lines = json ? List.of(MoveJson.write(report, cluster.get())) : summary(report);
        lines.stream()
                .filter(line -> !lastProgress.contains(line))
                .forEach(line -> out.println(Phrases.printable(line)));
        lastProgress = lines;
    }

    void status(BalanceReport report) {
        print(report);
        for (Draining drain : report.drains()) {
            say("Broker " + drain.broker()
                    + (drain.replicas() == 0
                            ? " is drained, and gets no new replicas."
                            : " is being drained, and has " + count(drain.replicas(), "replica") + " left."));
        }
        if (StoredMoves.ASKED.equals(report.balance())) {
            say("A request to balance stands.");
        }
        if (!report.factors().isEmpty()) {
            say("The replication factor of " + Phrases.list(report.factors().keySet()) + " is being changed.");
        }
        say("The automatic mode is "
                + (report.automatic() ? "on: it balances once no broker has started or stopped for a while." : "off."));
        report.moves()
                .running()
                .forEach(move ->
                        say(move.name() + " -> " + move.to() + "  " + Phrases.size(move.bytesLeft()) + " left"));
        if (report.moves().movesLeft() == 0) {
            say("Nothing moves.");
        }
        summary(report).forEach(this::say);
    }

    void stopCheck(StopCheck check) {
        print(check);
        say("Node " + check.node() + (check.canStop() ? " can stop." : " cannot stop now."));
        check.reasons().forEach(this::say);
    }

    private void print(Object value) {
        if (json) {
            out.println(Phrases.printable(MoveJson.write(value, cluster.get())));
        }
    }

    private static List<String> summary(BalanceReport report) {
        MoveStatus moves = report.moves();
        List<String> lines = new ArrayList<>();
        if (!report.activeController()) {
            lines.add("No controller is active, so no move can start or end.");
        }
        if (moves.movesLeft() > 0) {
            lines.add(count(moves.movesLeft(), "move") + " left, " + Phrases.size(moves.bytesLeft()) + "; "
                    + moves.running().size() + " running.");
        }
        moves.problems().forEach(problem -> lines.add(problem.sentence()));
        return lines;
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
