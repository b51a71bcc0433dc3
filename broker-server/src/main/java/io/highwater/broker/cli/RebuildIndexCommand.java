package io.highwater.broker.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.Arguments.WrongUsageException;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.tiering.rebuild.IndexRebuild;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;

/** {@code highwater rebuild-index}: adds the segments in the tiered store to an index that has lost them. */
record RebuildIndexCommand(PrintStream out) {
    static final String NAME = "rebuild-index";

    private static final Set<String> OF_NODE = Set.of("-c", "--config", "--set");
    private static final Set<String> OF_CLIENT = Set.of("--bootstrap-server", "--command-config");
    private static final int INCOMPLETE = 3;

    /** Unlike other commands, it takes the settings of a node, for the store, and those of a client. */
    int run(String[] words) throws WrongUsageException, InterruptedException {
        List<String> node = new ArrayList<>();
        List<String> client = new ArrayList<>();
        boolean writes = false;
        for (int at = 1; at < words.length; at++) {
            String option = words[at];
            if (option.equals("--execute")) {
                writes = true;
            } else if (OF_NODE.contains(option) || OF_CLIENT.contains(option)) {
                (OF_NODE.contains(option) ? node : client).addAll(List.of(option, Arguments.value(words, at++)));
            } else {
                throw new WrongUsageException(NAME + " does not take " + option);
            }
        }
        if (node.isEmpty() || !client.contains("--bootstrap-server")) {
            throw new WrongUsageException(NAME + " needs --bootstrap-server HOST:PORT, and -c FILE of a broker");
        }
        return run(parse(node).config(), parse(client), writes);
    }

    private int run(BrokerConfig config, Arguments client, boolean writes) throws InterruptedException {
        IndexRebuild.Result result;
        try {
            result = IndexRebuild.run(client.clientSettings(), config.raw(), config.nodeId(), writes, out::println);
        } catch (IOException | ExecutionException | KafkaException e) {
            throw new StartRefusedException(NAME + " has stopped, and can be repeated: " + Reason.of(e), e);
        }
        out.printf(
                "Partitions: %d, segments %s: %d, faults: %d%n",
                result.partitions(), writes ? "restored" : "to restore", result.segments(), result.faults());
        if (!writes && result.segments() > 0) {
            out.println("Nothing was changed. Add --execute to restore them.");
        }
        return result.faults() > 0 ? INCOMPLETE : 0;
    }

    private static Arguments parse(List<String> words) throws WrongUsageException {
        return Arguments.parse(words.toArray(String[]::new), 0);
    }
}
