package io.highwater.broker.cli;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.Arguments.WrongUsageException;
import io.highwater.broker.cli.balance.BalanceClient;
import io.highwater.broker.cli.balance.BalanceSession;
import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.broker.cluster.balance.state.MoveJson;
import io.highwater.coordination.history.Phrases;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The command lines of {@code drain}, {@code balance} and {@code can-stop}. */
record BalanceCommandLine(PrintStream out, PrintStream err) {
    /** The options of each command, beside those of its connection and {@code --json}. */
    static final Map<String, List<String>> OPTIONS = Map.of(
            "drain", List.of("--dry-run", "--no-wait", "--status", "--cancel", "--unregister", "--allow-fewer-racks"),
            "balance", List.of("--dry-run", "--no-wait", "--status", "--cancel"),
            "can-stop", List.of("--wait"));

    private static final String DEFAULT_SERVER = "127.0.0.1:9092";

    /** @param words the whole command line */
    int run(String[] words) throws WrongUsageException, InterruptedException {
        String command = words[0];
        List<String> connection = new ArrayList<>(List.of("--bootstrap-server", DEFAULT_SERVER));
        Set<String> flags = new TreeSet<>();
        Integer node = null;
        long waitMs = 0;
        boolean json = false;
        for (int at = 1; at < words.length; at++) {
            String word = words[at];
            if (word.equals("--bootstrap-server") || word.equals("--command-config")) {
                connection.addAll(List.of(word, Arguments.value(words, at++)));
            } else if (word.equals("--json")) {
                json = true;
            } else if (word.equals("--wait") && command.equals("can-stop")) {
                waitMs = TimeUnit.SECONDS.toMillis(number(Arguments.value(words, at++), "--wait takes seconds"));
            } else if (OPTIONS.getOrDefault(command, List.of()).contains(word)) {
                flags.add(word);
            } else if (node == null && !command.equals("balance") && !word.startsWith("--")) {
                node = number(word, command + " takes a node id");
            } else {
                throw new WrongUsageException(command + " does not take " + word);
            }
        }
        check(command, flags, node);
        Arguments cluster = Arguments.parse(connection.toArray(String[]::new), 0);
        try (BalanceClient client = new BalanceClient(cluster.clientSettings())) {
            BalanceSession session = new BalanceSession(client, out, json);
            return command.equals("can-stop")
                    ? session.canStop(Objects.requireNonNull(node), waitMs)
                    : move(session, flags, node);
        } catch (BalanceClient.Failure | StartRefusedException e) {
            String reason = String.valueOf(e.getMessage());
            if (json) {
                out.println(Phrases.printable(MoveJson.write(Map.of("error", reason))));
            }
            err.println("highwater: " + Phrases.printable(reason));
            return 1;
        }
    }

    /** @param node null for {@code balance} */
    private static int move(BalanceSession session, Set<String> flags, @Nullable Integer node)
            throws InterruptedException {
        if (flags.contains("--status")) {
            return session.status();
        }
        if (flags.contains("--cancel")) {
            return session.cancel(node);
        }
        boolean waits = !flags.contains("--no-wait");
        if (node == null) {
            return flags.contains("--dry-run") ? session.dryRun(0, null) : session.balance(waits);
        }
        Drain drain = new Drain(flags.contains("--unregister"), flags.contains("--allow-fewer-racks"));
        return flags.contains("--dry-run") ? session.dryRun(node, drain) : session.drain(node, drain, waits);
    }

    private static void check(String command, Set<String> flags, @Nullable Integer node) throws WrongUsageException {
        if (node == null && !command.equals("balance") && !flags.contains("--status")) {
            throw new WrongUsageException(command + " needs a node id");
        }
        boolean standsAlone = flags.contains("--status") || flags.contains("--cancel");
        if ((standsAlone && flags.size() > 1) || flags.containsAll(List.of("--dry-run", "--no-wait"))) {
            throw new WrongUsageException(String.join(" and ", flags) + " do not go together");
        }
    }

    private static int number(String word, String wanted) throws WrongUsageException {
        if (!word.matches("\\d{1,10}") || Long.parseLong(word) > Integer.MAX_VALUE) {
            throw new WrongUsageException(wanted + ", not " + word);
        }
        return Integer.parseInt(word);
    }
}
