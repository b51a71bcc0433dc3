package io.highwater.broker.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.records.ChosenTopic;
import io.highwater.broker.cli.records.LineConsumer;
import io.highwater.broker.cli.records.LineFormat;
import io.highwater.broker.cli.records.LineProducer;
import io.highwater.broker.cli.records.ReadRange;
import io.highwater.broker.cli.records.Shell;
import io.highwater.broker.config.SimilarName;
import io.highwater.broker.time.TimeReader;
import io.highwater.coordination.history.Phrases;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/** {@code highwater produce} and {@code consume}. */
record RecordsCommand(Shell shell, DefaultCluster otherwise) implements Command {
    /** A part of the {@link UsageRules}. */
    static void check(Arguments arguments) throws WrongUsageException {
        if (arguments.operands().isEmpty()) {
            throw new WrongUsageException(arguments.command() + " needs a topic");
        }
        if (!Topic.isValid(arguments.operands().get(0))) {
            throw new WrongUsageException("'" + arguments.operands().get(0) + "' is no valid name of a topic");
        }
        if (arguments.values(Option.GROUP).stream().anyMatch(String::isBlank)) {
            throw new WrongUsageException("--group needs a name");
        }
    }

    @Override
    public int run(Arguments arguments) throws WrongUsageException, InterruptedException {
        LineFormat format = arguments.has(Option.JSON)
                ? LineFormat.JSON
                : arguments.has(Option.KEYS) ? LineFormat.KEYS : LineFormat.VALUES;
        if (arguments.command() == CommandTable.CONSUME) {
            ReadRange range = new ReadRange(
                    number(arguments, Option.OFFSET),
                    timeOf(arguments.value(Option.FROM)),
                    arguments.value(Option.GROUP),
                    arguments.has(Option.FOLLOW),
                    Objects.requireNonNullElse(number(arguments, Option.COUNT), Long.MAX_VALUE));
            return new LineConsumer(topic(arguments, ConsumerConfig.configNames()), format, range, shell).run();
        }
        // Unlike a channel, this stream also reads named pipes, and refuses a folder at once.
        try (InputStream file = arguments.operands().size() > 1
                ? new FileInputStream(arguments.operands().get(1))
                : null) {
            return new LineProducer(topic(arguments, ProducerConfig.configNames()), format, shell).run(file);
        } catch (IOException e) {
            throw new StartRefusedException(Phrases.printable("cannot read the file " + Reason.of(e)), e);
        }
    }

    private ChosenTopic topic(Arguments arguments, Set<String> settings) throws WrongUsageException {
        for (String name : arguments.settings().keySet()) {
            if (!settings.contains(name) && !AdminClientConfig.configNames().contains(name)) {
                throw new WrongUsageException(arguments.command() + " has no setting " + name
                        + SimilarName.among(settings.stream(), name)
                                .map(similar -> "; did you mean " + similar + "?")
                                .orElse(""));
            }
        }
        String partition = arguments.value(Option.PARTITION);
        return new ChosenTopic(
                arguments.cluster(otherwise),
                arguments.operands().get(0),
                partition == null ? null : Integer.valueOf(partition));
    }

    private static @Nullable Long number(Arguments arguments, Option option) {
        String value = arguments.value(option);
        return value == null ? null : Long.valueOf(value);
    }

    private static @Nullable Instant timeOf(@Nullable String text) throws WrongUsageException {
        if (text == null) {
            return null;
        }
        try {
            return switch (text) {
                case "start", "beginning", "earliest" -> Instant.MIN;
                case "end", "latest" -> Instant.MAX;
                default -> new TimeReader(null, Instant.now()).begin(text);
            };
        } catch (DateTimeException e) {
            throw new WrongUsageException("--from: \"" + text + "\" " + e.getMessage()
                    + (text.matches("\\d+") ? "; --offset takes an offset" : ""));
        }
    }
}
