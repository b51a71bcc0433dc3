package io.highwater.testkit;

import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.cli.balance.BalanceClient;
import io.highwater.cli.balance.BalanceSession;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Runs the commands {@code drain} and {@code balance} in this JVM. */
final class ReplicaBalancing {
    private ReplicaBalancing() {}

    private interface Command {
        int run(BalanceSession session) throws InterruptedException;
    }

    static void drain(String servers, int broker) {
        run(servers, "drain broker " + broker, session -> session.drain(broker, new Drain(false, false), true));
    }

    static void balance(String servers) {
        run(servers, "balance", session -> session.balance(true));
    }

    private static void run(String servers, String what, Command command) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (BalanceClient client = new BalanceClient(Map.of("bootstrap.servers", servers))) {
            if (command.run(new BalanceSession(client, new PrintStream(output, true, StandardCharsets.UTF_8), false))
                    != 0) {
                throw new IllegalStateException("could not " + what + ":\n" + output.toString(StandardCharsets.UTF_8));
            }
        } catch (BalanceClient.Failure e) {
            throw new IllegalStateException("could not " + what + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while trying to " + what, e);
        }
    }
}
