package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.records.ChosenTopic;
import io.highwater.cli.records.LineEncoder;
import io.highwater.cli.records.LineProducer;
import io.highwater.cli.records.LineRecord;
import io.highwater.text.Phrases;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/** {@code highwater produce}. */
final class ProduceCommand extends RecordsCommand {
    private final Option<String> key = option(
                    "--key TEXT", "the key of the records that have none", RecordsCommand::exact)
            .alias("-k");
    private final Option<Header> header = option(
                    "--header NAME=VALUE", "add this header; can be repeated", ProduceCommand::header)
            .alias("-H");
    private final Option<Boolean> tombstones =
            flag("--tombstone", "send an empty value as null").alias("-Z");
    private final Option<Boolean> whole = flag("--whole", "send all bytes of the input as one record");
    private final Option<Boolean> repartition =
            flag("--repartition", "with --json: ignore the partitions of the lines");

    private final Option<Boolean> force =
            flag("--force", "with --json: also write records that retention would delete at once");
    private final Option<String> registry = text(
            "--schema-registry URL",
            "encode JSON with the topic's Avro, Protobuf or JSON Schema; by default the client's schema.registry.url");
    private final Option<String> schema =
            text("--schema ID|SUBJECT", "encode the values with this schema, in place of the topic's newest");

    ProduceCommand() {
        super(
                "produce",
                "TOPIC [FILE]",
                "write each line of a file or of standard input as a record",
                "0 if all are written, 1 if not, 130 after a signal");
        var unused = flag("-P", "").alias("-P"); // kcat's word for this command
        pointer("write produce TOPIC FILE for a record from each line", "-l");
        pointer("use --set compression.type=NAME", "-z", "--compression", "--compression-codec");
        pointer("use --set acks=NUMBER", "--acks", "--request-required-acks");
    }

    @Override
    void check() throws WrongUsageException {
        super.check();
        exclude(whole, json, keys, separator);
        refuseIf(repartition.isGiven() && !json.isGiven(), "--repartition needs --json");
        refuseIf(force.isGiven() && !json.isGiven(), "--force needs --json");
        refuseIf(
                named.isGiven() && operands.size() > 1 && !whole.isGiven(),
                "add --whole to send the file as one record, as kcat does, or leave out -t for one from each line");
    }

    /** Without a value, that is null. */
    private static Header header(String text) throws WrongUsageException {
        String[] pair = exact(text).split("=", 2);
        refuseIf(pair[0].isEmpty(), "--header needs a name");
        refuseIf(
                pair[0].contains(":"),
                "write --header " + text.replaceFirst(":", "=") + ", or use --json for a name with a colon");
        return new RecordHeader(pair[0], pair.length == 1 ? null : pair[1].getBytes(StandardCharsets.UTF_8));
    }

    @Override
    String details() {
        return """
            With --json: {"key":"k","value":{"base64":"AAE="},"headers":[{"key":"h","value":null}]}
            A line can also have a timestamp and a partition. Its topic, partitions and offset say where the record was.
            """;
    }

    @Override
    int run() throws WrongUsageException, InterruptedException {
        File file = operands.size() > 1 ? new File(operands.get(1)) : null;
        // Unlike a channel, this stream also reads named pipes, and refuses a folder at once.
        try (InputStream opened = file == null ? null : new FileInputStream(file)) {
            UnaryOperator<LineRecord> completed = line -> line.with(key.value(), header.values(), tombstones.isGiven());
            ChosenTopic topic = topic(ProducerConfig.configNames(), true);
            try (LineEncoder encoder = LineEncoder.of(topic, registry.value(), schema.value(), shell)) {
                return new LineProducer(
                                topic, repartition.isGiven(), force.isGiven(), format(), encoder, completed, shell)
                        .run(opened == null ? shell.in() : opened, file, whole.isGiven());
            }
        } catch (IOException e) {
            throw new StartRefusedException(Phrases.printable("cannot read the file " + Reason.of(e)), e);
        }
    }
}
