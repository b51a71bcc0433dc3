package io.highwater.cli.balance;

import io.highwater.broker.cluster.balance.BalanceCommand;
import io.highwater.broker.cluster.balance.BalanceCommand.Kind;
import io.highwater.broker.cluster.balance.plan.PlanPreview;
import io.highwater.cli.client.ClusterConnection;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Asks the balancer to change replication factors. Each method can throw a {@link BalanceClient.Failure}. */
public final class FactorChanges implements AutoCloseable {
    private static final String NO_BALANCER = "This needs the balancer of Highwater 0.10 or later, which the cluster"
            + " lacks. Use kafka-reassign-partitions.";

    private final BalanceClient client;
    private @Nullable String unavailable;

    /** @param brokerId is asked first */
    public FactorChanges(ClusterConnection connection, int brokerId) {
        this.client = new BalanceClient(connection, brokerId);
    }

    /** The factors that topics have yet to reach. None if there is no balancer, or this user may not ask it. */
    public Map<String, Integer> requested() throws InterruptedException {
        if (unavailable == null) {
            try {
                Map<String, Integer> byTopic = client.status().factors();
                if (byTopic != null) {
                    return byTopic;
                }
                unavailable = NO_BALANCER;
            } catch (BalanceClient.Failure e) {
                if (e.mayPass) {
                    throw e;
                }
                unavailable = BalanceClient.UNKNOWN.equals(e.getMessage()) ? NO_BALANCER : e.getMessage();
            }
        }
        return Map.of();
    }

    /** Why no factor can be changed, as a sentence; null if {@link #requested} has reached the balancer. */
    public @Nullable String whyUnavailable() {
        return unavailable;
    }

    /** Plans the moves, and returns why the balancer refuses some, by the first of the topics with their factor. */
    public Map<Uuid, String> refusals(Map<Uuid, Integer> factors) throws InterruptedException {
        Map<Uuid, String> refusals = new HashMap<>();
        for (BalanceCommand command : commands(Kind.PLAN_FACTOR, factors)) {
            String refusal = client.ask(command, PlanPreview.class).refusal();
            if (refusal != null) {
                refusals.put(command.topics().get(0), refusal);
            }
        }
        return refusals;
    }

    /** Returns when the cluster has stored the requests. It carries them out by itself. */
    public void request(Map<Uuid, Integer> factors) throws InterruptedException {
        for (BalanceCommand command : commands(Kind.FACTOR, factors)) {
            client.order(command);
        }
    }

    /** Prints the progress until these topics have their factors. False if nothing has advanced for a minute. */
    public boolean await(Set<String> topics, PrintStream progress) throws InterruptedException {
        return new BalanceSession(client, progress, false)
                        .follow(
                                report -> Collections.disjoint(
                                                topics, report.factors().keySet())
                                        ? 0
                                        : null,
                                "a file with the old replication factor")
                == 0;
    }

    @Override
    public void close() {
        client.close();
    }

    private static List<BalanceCommand> commands(Kind kind, Map<Uuid, Integer> factors) {
        Map<Integer, List<Uuid>> byFactor = new TreeMap<>();
        factors.forEach((topic, factor) ->
                byFactor.computeIfAbsent(factor, none -> new ArrayList<>()).add(topic));
        List<BalanceCommand> commands = new ArrayList<>();
        byFactor.forEach((factor, topics) -> {
            for (int from = 0; from < topics.size(); from += BalanceCommand.MAX_TOPICS) {
                int to = Math.min(topics.size(), from + BalanceCommand.MAX_TOPICS);
                commands.add(BalanceCommand.ofFactor(kind, factor, topics.subList(from, to)));
            }
        });
        return commands;
    }
}
