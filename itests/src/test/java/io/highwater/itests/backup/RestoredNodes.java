package io.highwater.itests.backup;

import static java.util.stream.Collectors.joining;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.Uuid;

/** New nodes for a backup, each a broker and a controller. Highwater runs them in this JVM, and Kafka in processes. */
public final class RestoredNodes extends ProcessCluster {
    public enum Quorum {
        STATIC,
        DYNAMIC
    }

    private final List<String> quorumOptions;
    private final Map<Integer, Broker> running = new ConcurrentHashMap<>();

    /** Writes the settings, and restores nothing. */
    public RestoredNodes(Path directory, int size, Quorum quorum, BackupCommands commands) {
        super(in(directory)
                .nodes(size, Program.HIGHWATER)
                .dynamicQuorum(quorum == Quorum.DYNAMIC)
                .settings(
                        "transaction.state.log.num.partitions=2",
                        "transaction.state.log.replication.factor=" + size,
                        "transaction.state.log.min.isr=1",
                        "offsets.topic.replication.factor=" + size,
                        "group.min.session.timeout.ms=1000",
                        "group.initial.rebalance.delay.ms=0",
                        "log.cleaner.dedupe.buffer.size=4194304"));
        nodes().forEach(node -> node.addSettings(commands.store()));
        if (quorum == Quorum.STATIC) {
            quorumOptions = List.of();
        } else if (size == 1) {
            quorumOptions = List.of("--standalone");
        } else {
            quorumOptions = List.of(
                    "--initial-controllers",
                    nodes().stream()
                            .map(node -> node.id() + "@" + node.address(CONTROLLER) + ":" + Uuid.randomUuid())
                            .collect(joining(",")));
        }
    }

    /** Runs the command on each node. */
    public void restore(String id) {
        nodes().forEach(node -> BackupCommands.resultOf(BackupCommands.run(restoreCommand(id, node))));
    }

    List<String> restoreCommand(String id, NodeProcess node) {
        List<String> words = new ArrayList<>(List.of(
                "restore",
                id,
                "-c",
                node.settingsFile().toString(),
                "--broker-ids",
                nodes().stream().map(each -> Integer.toString(each.id())).collect(joining(","))));
        words.addAll(quorumOptions);
        return words;
    }

    /** Puts the settings back that the restore has changed. */
    void finish(String id) {
        BackupCommands.resultOf(tryFinish(id));
    }

    CommandRun tryFinish(String id) {
        return BackupCommands.run(List.of(
                "restore", id, "--finish", "-c", node(1).settingsFile().toString(), "--bootstrap-server", servers()));
    }

    /** Returns when all nodes serve. */
    public void startHighwater() throws ExecutionException, InterruptedException {
        startHighwater(nodes().stream().map(NodeProcess::id).toList());
    }

    void startHighwater(List<Integer> ids) throws ExecutionException, InterruptedException {
        List<Background<Broker>> starts = ids.stream()
                .map(id -> new Background<>(() -> startHere(node(id))))
                .toList();
        for (Background<Broker> start : starts) {
            start.result();
        }
    }

    /** Does nothing if the node does not run. */
    void stopHighwater(int id) {
        Optional.ofNullable(running.remove(id)).ifPresent(Broker::stop);
    }

    void killHighwater() {
        running.values().forEach(Broker::kill);
        running.clear();
    }

    /** Returns when all nodes are unfenced. Formats none. */
    void startKafka() {
        for (NodeProcess node : nodes()) {
            node.install(Program.KAFKA);
            node.start();
        }
        awaitBrokers(admin());
    }

    @Override
    public void close() {
        super.close();
        killHighwater();
    }

    private Broker startHere(NodeProcess node) throws IOException {
        Broker broker = Broker.start(BrokerConfig.load(node.settingsFile(), Map.of()), "a test", new StopRequest());
        running.put(node.id(), broker);
        return broker;
    }
}
