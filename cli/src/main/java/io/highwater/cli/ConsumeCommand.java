package io.highwater.cli;

import io.highwater.cli.records.ChosenTopic;
import io.highwater.cli.records.LineConsumer;
import io.highwater.cli.records.LineDecoder;
import io.highwater.cli.records.ReadRange;
import io.highwater.scheduling.Clock;
import io.highwater.text.TimeReader;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.function.BiFunction;
import org.apache.kafka.clients.consumer.ConsumerConfig;

/** {@code highwater consume}. */
final class ConsumeCommand extends RecordsCommand {
    /** Bounds the memory, which holds so many offsets of each partition. */
    private static final int MAX_LAST = 10_000;

    private final Option<Instant> from = option(
            "--from TIME", "begin at this time, or at start or end", text -> timeOf("--from", text, TimeReader::begin));
    private final Option<Instant> until = option(
            "--until TIME",
            "leave out records with a later timestamp; a group stops at the first of them in each partition",
            text -> timeOf("--until", text, TimeReader::end));
    private final Option<String> offset = text(
                    "--offset NUMBER", "begin at this offset in each partition; a negative number counts from the end")
            .alias("-o");
    private final Option<Integer> last = option(
            "--last NUMBER",
            "begin this many records before the end",
            text -> Values.number(
                    text, 0, MAX_LAST, "--offset -NUMBER goes further back; --last takes up to " + MAX_LAST));
    private final Option<Boolean> follow = flag("--follow", "wait for new records");
    private final Option<Long> count = option(
                    "--count NUMBER", "stop after this many records", text -> number("--count", text))
            .alias("-c", "--max-messages");
    private final Option<String> group = text(
            "--group NAME",
            "continue this group, which must have no members, and commit what is printed;"
                    + " --from, --offset or --last first resets its offsets");

    private final Option<String> registry = text(
            "--schema-registry URL",
            "decode Avro, Protobuf and JSON Schema to JSON; by default the client's schema.registry.url");

    /** As in Kafka's tool, it leaves the offsets of a group alone, and so asks for the default. */
    private final Option<Boolean> fromBeginning = flag("--from-beginning", "");

    ConsumeCommand() {
        super(
                "consume",
                "TOPIC",
                "print the committed records of a topic, up to its present end",
                "0 if it is done, 1 if not, 3 if records are held back by an open transaction, were deleted or lost, or"
                        + " could not be decoded, 130 if a signal interrupts it");
        var unused = flag("-C", "").alias("-C", "-e", "-q", "-u", "--read-committed"); // what it does anyway
        pointer("use --count for the first records, or --last", "-n", "--num");
        pointer("use --group; it does not join the group, and --from or --offset resets its offsets", "-g", "-G");
        pointer("use --schema-registry URL", "-r", "-s", "--use-schema-registry");
        pointer("use --json, which shows null", "-Z");
        pointer("use --set isolation.level=NAME", "--isolation-level");
        pointer("leave it out: without --follow, it stops at the end of the topic", "--timeout-ms");
        pointer("name one topic, and at most one --partition", "--include", "--whitelist", "--regex", "--partitions");
    }

    @Override
    void check() throws WrongUsageException {
        exclude(from, offset, last, fromBeginning);
        exclude(offset, last, fromBeginning);
        exclude(last, fromBeginning);
        exclude(until, follow, last);
        super.check();
        refuseIf(group.values().stream().anyMatch(String::isBlank), "--group needs a name");
        for (String at : offset.values()) {
            boolean isTime = at.matches("start|beginning|earliest|end|latest|s?@\\d{13}");
            refuseIf(
                    !isTime && !at.matches("\\d{1,18}|-[1-9]\\d{0,17}"),
                    "--offset takes a number, not " + at + "; use --from TIME, --count or --group");
            // With these words, rpk leaves the offsets of a group alone.
            refuseIf(isTime && group.isGiven(), "leave out --offset to continue the group, or use --from to move it");
        }
        if (!offset.or("0").matches("-?\\d+")) {
            from.add(offset.or("").replaceFirst("s?@", ""));
        }
        Instant end = until.or(Instant.MAX);
        refuseIf(
                end.equals(Instant.MIN) || end.isBefore(from.or(Instant.MIN)),
                "--until is before the time at which it begins");
    }

    @Override
    int run() throws WrongUsageException, InterruptedException {
        Long at = offset.isGiven() && !from.isGiven() ? Long.valueOf(offset.or("")) : null;
        ReadRange range = new ReadRange(
                at,
                last.value(),
                from.value(),
                until.value(),
                group.value(),
                follow.isGiven(),
                count.or(Long.MAX_VALUE));
        ChosenTopic topic = topic(ConsumerConfig.configNames(), group.isGiven());
        try (LineDecoder decoder = LineDecoder.of(topic, registry.value(), shell)) {
            return new LineConsumer(topic, format(), range, decoder, shell).run();
        }
    }

    private static long number(String option, String text) throws WrongUsageException {
        refuseIf(!text.matches("\\d{1,18}"), option + " takes a number from 0 on, not " + text);
        return Long.parseLong(text);
    }

    static Instant timeOf(String option, String text, BiFunction<TimeReader, String, Instant> reading)
            throws WrongUsageException {
        try {
            return switch (text) {
                case "start", "beginning", "earliest" -> Instant.MIN;
                case "end", "latest" -> Instant.MAX;
                default -> reading.apply(new TimeReader(null, Clock.SYSTEM.now()), text);
            };
        } catch (DateTimeException e) {
            throw new WrongUsageException(option + ": \"" + text + "\" " + e.getMessage()
                    + (text.matches("\\d+") && option.equals("--from") ? "; --offset takes an offset" : ""));
        }
    }
}
