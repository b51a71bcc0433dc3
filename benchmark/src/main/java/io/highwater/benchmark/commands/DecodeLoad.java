package io.highwater.benchmark.commands;

import static io.highwater.benchmark.commands.TimedScripts.quoted;

import io.highwater.benchmark.commands.TimedScripts.Cost;
import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.harness.StandInRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;

/** Prints the records of a topic as text: with {@link PlainDecoder}, and with {@code consume --schema-registry}. */
public final class DecodeLoad implements MeasuredLoad {
    private static final int PARTITIONS = 6;

    private final TimedScripts scripts;
    private final MeasuredTopic topic;
    private final int records;
    private final Path output;
    private final String plain;
    private final String consume;

    public DecodeLoad(MeasuredCluster cluster, OrderFormat format, int records) throws Exception {
        this.records = records;
        scripts = new TimedScripts(cluster.node(1));
        Random random = new Random(0);
        topic = FilledTopic.of(cluster, PARTITIONS, records, number -> format.encode(random));
        output = cluster.scratch().resolve("decoded");
        StandInRegistry registry = new StandInRegistry();
        registry.on("/schemas/ids/1", exchange -> StandInRegistry.reply(exchange, 200, format.answerOfRegistry()));
        cluster.clients().alsoClose(registry::close);
        plain = TimedScripts.java(cluster, PlainDecoder.class, topic.name(), format.name(), Integer.toString(records));
        consume = scripts.highwater("consume " + topic.name() + " --schema-registry " + registry.url());
    }

    @Override
    public Turn turn() throws Exception {
        return TimedScripts.compare(new Turn(), "Java's consumer", print(plain), "`consume`", print(consume));
    }

    @Override
    public void verify() throws Exception {
        MeasuredLoad.expect("records in " + topic.name(), records, topic.records());
    }

    private Cost print(String command) throws Exception {
        Cost cost = scripts.run(command + " > " + quoted(output));
        try (Stream<String> lines = Files.lines(output)) {
            MeasuredLoad.expect(
                    "decoded records",
                    records,
                    lines.filter(line -> line.contains("customer")).count());
        }
        return cost;
    }
}
