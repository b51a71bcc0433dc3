package io.highwater.benchmark.commands;

import static io.highwater.benchmark.commands.TimedScripts.quoted;
import static java.util.stream.Collectors.joining;

import io.highwater.benchmark.commands.TimedScripts.Cost;
import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates topics with a setting, and reads them back: with {@code kafka-topics}, and with {@code apply} and {@code
 * export}. The tool creates one topic in a call, so many topics are only created by {@code apply}.
 */
public final class ApplyLoad implements MeasuredLoad {
    private final MeasuredCluster cluster;
    private final TimedScripts scripts;
    private final int topics;
    private final boolean createsWithTools;
    private int named;

    public ApplyLoad(MeasuredCluster cluster, int topics, boolean createsWithTools) {
        this.cluster = cluster;
        this.topics = topics;
        this.createsWithTools = createsWithTools;
        scripts = new TimedScripts(cluster.node(1));
    }

    @Override
    public Turn turn() throws Exception {
        List<String> names = newNames();
        Path file = Files.writeString(
                cluster.scratch().resolve("topics.yaml"),
                names.stream()
                        .map(name -> "  " + name + ": {partitions: 3, settings: {retention.ms: 3600000}}\n")
                        .collect(joining("", "topics:\n", "")));
        String apply = scripts.highwater("apply " + quoted(file)) + " > /dev/null";
        Cost ours = scripts.run(apply);
        Turn turn = createsWithTools ? new Turn() : readBack(ours, scripts.run(apply));
        delete(names);
        return createsWithTools
                ? TimedScripts.compare(turn, "`kafka-topics --create` for each", createWithTools(), "`apply`", ours)
                : turn;
    }

    @Override
    public void verify() throws Exception {
        expectTopics(0);
    }

    private Turn readBack(Cost first, Cost second) throws Exception {
        return TimedScripts.compare(
                new Turn().value("`apply`, s", first.seconds()).value("a second `apply`, s", second.seconds()),
                "`kafka-topics --describe`",
                scripts.run(scripts.highwater("kafka-topics --describe") + " > /dev/null"),
                "`export`",
                scripts.run(scripts.highwater("export") + " > /dev/null"));
    }

    private Cost createWithTools() throws Exception {
        List<String> names = newNames();
        Cost cost = scripts.run(names.stream()
                .map(name -> scripts.highwater(
                        "kafka-topics --create --partitions 3 --config retention.ms=3600000 --topic " + name))
                .collect(joining("\n")));
        delete(names);
        return cost;
    }

    private List<String> newNames() {
        return Stream.generate(() -> MeasuredCluster.TOPIC_PREFIX + "applied-" + named++)
                .limit(topics)
                .toList();
    }

    private void delete(List<String> names) throws Exception {
        expectTopics(names.size());
        cluster.deleteTopics(names);
    }

    private void expectTopics(int count) throws Exception {
        MeasuredLoad.expect(
                "topics",
                count,
                cluster.clients().admin().listTopics().names().get().size());
    }
}
