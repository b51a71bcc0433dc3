package io.highwater.benchmark.commands;

import static io.highwater.benchmark.commands.TimedScripts.quoted;

import io.highwater.benchmark.commands.TimedScripts.Cost;
import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.harness.StandInRegistry;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;

/** Writes lines of text as records with a schema: with {@link PlainEncoder}, and with {@code produce --schema-registry}. */
public final class EncodeLoad implements MeasuredLoad {
    private static final int PARTITIONS = 6;

    private final TimedScripts scripts;
    private final MeasuredTopic topic;
    private final int records;
    private final String plain;
    private final String produce;
    private long written;

    public EncodeLoad(MeasuredCluster cluster, OrderFormat format, int records) throws Exception {
        this.records = records;
        scripts = new TimedScripts(cluster.node(1));
        topic = cluster.createTopic(PARTITIONS, Map.of());
        StandInRegistry registry = new StandInRegistry();
        registry.on(
                "/subjects/" + topic.name() + "-value/versions/latest",
                exchange -> StandInRegistry.reply(exchange, 200, format.answerOfRegistry()));
        cluster.clients().alsoClose(registry::close);
        plain = TimedScripts.java(
                cluster, PlainEncoder.class, topic.name(), format.name(), quoted(lines(cluster, format, "text")));
        // The text of Avro is JSON.
        produce = scripts.highwater("produce " + topic.name() + " " + quoted(lines(cluster, OrderFormat.AVRO, "json"))
                + " --schema-registry " + registry.url());
    }

    @Override
    public Turn turn() throws Exception {
        return TimedScripts.compare(new Turn(), "Java's producer", write(plain), "`produce`", write(produce));
    }

    @Override
    public void verify() throws Exception {
        MeasuredLoad.expect("records in " + topic.name(), written, topic.records());
    }

    private Cost write(String command) throws Exception {
        written += records;
        return scripts.run(command);
    }

    private Path lines(MeasuredCluster cluster, OrderFormat format, String name) throws IOException {
        Path file = cluster.scratch().resolve(name);
        Random random = new Random(0);
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (int count = 0; count < records; count++) {
                out.write(format.decode(format.encode(random)) + "\n");
            }
        }
        return file;
    }
}
