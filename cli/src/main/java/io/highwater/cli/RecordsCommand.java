package io.highwater.cli;

import io.highwater.broker.config.SimilarName;
import io.highwater.cli.records.ChosenTopic;
import io.highwater.cli.records.LineFormat;
import io.highwater.console.schema.RegistrySettings;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.internals.Topic;

/** What {@code produce} and {@code consume} share. Their log is off, because they name each failure themselves. */
abstract class RecordsCommand extends Command {
    private final ClusterOptions cluster = new ClusterOptions(this, ClusterOptions.LOCAL);
    final Option<String> set = option("--set NAME=VALUE", "a client's setting; can be repeated", Values::setting);
    final Option<Boolean> keys = flag("--keys", "lines are key, tab and value");
    final Option<String> separator = option(
                    "--separator TEXT",
                    "like --keys, with this separator instead of the tab",
                    text -> exact(text).replace("\\t", "\t"))
            .alias("-K");
    final Option<Boolean> json = flag("--json", "lines are whole records, as the live view saves them");
    private final Option<Integer> partition = option(
                    "--partition NUMBER",
                    "only this partition",
                    text -> Values.number(text, "--partition takes a number"))
            .alias("-p");

    final Option<String> named =
            text("--topic NAME", "the topic, instead of the argument TOPIC").alias("-t");

    RecordsCommand(String name, String operandUsage, String summary, String exitCodes) {
        super(Jvm.CLIENT, "OFF", name, operandUsage, summary, exitCodes);
        cluster.servers.alias("-b", "--brokers", "--broker-list");
        cluster.file.alias("--producer.config", "--consumer.config");
        set.alias("-X", "--producer-property", "--consumer-property", "--command-property");
        pointer("use --command-config, with the settings of Kafka's Java client", "-F");
        String formats = "use --keys or --separator TEXT for keys and values, or --json for whole records";
        pointer(formats, "--property", "--formatter-property", "--reader-property", "--formatter");
        pointer(formats, "--format", "-f", "-J", "-D", "-O");
    }

    @Override
    void check() throws WrongUsageException {
        operands.addAll(0, named.values());
        refuseIf(operands.isEmpty(), name + " needs a topic");
        refuseIf(operands.size() > maxOperands(), name + " takes only one topic");
        refuseIf(!Topic.isValid(operands.get(0)), "'" + operands.get(0) + "' is no valid name of a topic");
        exclude(json, keys, separator);
        refuseIf(
                separator.or("\t").matches("(?s)|.*([\r\n]|\\\\[nrx]).*"),
                "--separator needs a text without a line end; its only escape is \\t");
    }

    LineFormat format() {
        return new LineFormat(json.isGiven(), keys.isGiven() ? separator.or("\t") : separator.value());
    }

    /** Java replaces the bytes of an argument that the locale cannot decode. */
    static String exact(String text) throws WrongUsageException {
        refuseIf(text.contains("\ufffd"), "an option has bytes that are no text in this locale; --json takes any");
        return text;
    }

    /** @param known the settings of the command's client */
    ChosenTopic topic(Set<String> known, boolean changes) throws WrongUsageException {
        Map<String, String> settings = Values.settings(set);
        refuseIf(settings.containsKey("brokers"), name + " has no setting brokers; use --bootstrap-server");
        for (String setting : settings.keySet()) {
            if (!known.contains(setting)
                    && !RegistrySettings.isOfRegistry(setting)
                    && !AdminClientConfig.configNames().contains(setting)) {
                throw new WrongUsageException(name + " has no setting " + setting
                        + SimilarName.among(known.stream(), setting)
                                .map(similar -> "; did you mean " + similar + "?")
                                .orElse(""));
            }
        }
        return new ChosenTopic(cluster.namedOrLocal(changes, settings), operands.get(0), partition.value());
    }
}
