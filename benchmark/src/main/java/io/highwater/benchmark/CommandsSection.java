package io.highwater.benchmark;

import io.highwater.benchmark.Section.OnCluster;
import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.commands.ApplyLoad;
import io.highwater.benchmark.commands.CopyLoad;
import io.highwater.benchmark.commands.DecodeLoad;
import io.highwater.benchmark.commands.EncodeLoad;
import io.highwater.benchmark.commands.OrderFormat;
import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.measure.Alternation;
import java.util.List;
import java.util.Locale;

/**
 * Commands of {@code highwater} beside other tools, all against one node of Highwater.
 *
 * @param length the factor for repetitions
 * @param size the factor for records and topics
 */
record CommandsSection(double length, double size) {
    static final String NAME = "commands";

    Section section() {
        return new Section(
                NAME,
                1,
                false,
                true,
                List.of(
                        decode("avro-small", OrderFormat.AVRO, 1000),
                        decode("avro", OrderFormat.AVRO, 1_000_000),
                        decode("protobuf-small", OrderFormat.PROTOBUF, 1000),
                        decode("protobuf", OrderFormat.PROTOBUF, 1_000_000),
                        encode("to-avro-small", OrderFormat.AVRO, 1000),
                        encode("to-avro", OrderFormat.AVRO, 1_000_000),
                        encode("to-protobuf", OrderFormat.PROTOBUF, 1_000_000),
                        copy("copy-small", 1000, 1),
                        copy("copy", 3_000_000, 12),
                        copy("copy-wide", 1_000_000, 300),
                        apply("apply-small", 3, true),
                        apply("apply", 1000, false)));
    }

    private Scenario decode(String name, OrderFormat format, int records) {
        return scenario(
                name,
                format.title() + ", " + counted(records, "records"),
                cluster -> new DecodeLoad(cluster, format, scaled(records)));
    }

    private Scenario encode(String name, OrderFormat format, int records) {
        return scenario(
                name,
                counted(records, "lines") + " to " + format.title(),
                cluster -> new EncodeLoad(cluster, format, scaled(records)));
    }

    private Scenario copy(String name, int records, int partitions) {
        return scenario(
                name,
                counted(records, "records") + " in " + (partitions == 1 ? "one partition" : partitions + " partitions"),
                cluster -> new CopyLoad(cluster, scaled(records), partitions));
    }

    private Scenario apply(String name, int topics, boolean createsWithTools) {
        return scenario(
                name, counted(topics, "topics"), cluster -> new ApplyLoad(cluster, scaled(topics), createsWithTools));
    }

    private Scenario scenario(String name, String title, OnCluster<MeasuredLoad> load) {
        return new Scenario(name, title, new Alternation(1, 0, (int) Math.ceil(2 * length), 0), load);
    }

    private String counted(int count, String things) {
        return String.format(Locale.ROOT, "%,d %s", scaled(count), things);
    }

    private int scaled(int count) {
        return (int) Math.ceil(count * size);
    }
}
