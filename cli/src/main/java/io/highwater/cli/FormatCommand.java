package io.highwater.cli;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.format.FirstMetadata;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * {@code highwater format}: formats empty log directories. A start does this itself, except on one of several
 * controllers and where data exist without {@code meta.properties}.
 */
final class FormatCommand extends Command {
    final NodeOptions node = new NodeOptions(this, NodeOptions.FILE);
    private final Option<String> givenId = text("-t, --cluster-id ID", "the cluster id, the same for all nodes");
    private final VoterOptions voters = new VoterOptions(this, meaning -> meaning);
    private final Option<String> users = text(
            "-S, --add-scram USER", "a first user, as SCRAM-SHA-512=[name=NAME,password=PASSWORD]; can be repeated");
    private final Option<String> release = text(
            "-r, --release-version VERSION",
            "the feature levels of this Kafka release, such as 4.3; by default the newest");
    private final Option<String> feature = text("-f, --feature NAME=LEVEL", "one feature level; can be repeated");
    private final Option<Boolean> ignoreFormatted = flag(
            "--ignore-formatted",
            "skip directories that are formatted for this cluster, unusable, or on a disk that is not mounted");
    private final Map<String, Short> levels = new LinkedHashMap<>();

    FormatCommand() {
        super(
                Jvm.PLAIN,
                "INFO",
                "format",
                "",
                "format empty log directories; needed before the first start of several controllers",
                "0 if they are formatted, 1 if not");
        ignoreFormatted.alias("-g"); // these four are those of kafka-storage.sh
        voters.standalone.alias("-s");
        voters.listed.alias("-I");
        voters.joining.alias("-N");
    }

    @Override
    void check() throws WrongUsageException {
        for (String text : feature.values()) {
            String[] pair = text.trim().split("\\s*=\\s*", 2);
            refuseIf(pair.length < 2 || !pair[1].matches("\\d{1,4}"), "--feature takes NAME=LEVEL, not " + text);
            refuseIf(levels.put(pair[0], Short.valueOf(pair[1])) != null, "--feature names " + pair[0] + " twice");
        }
    }

    @Override
    int run() {
        BrokerConfig config = node.config();
        String clusterId = givenId.isGiven() ? givenId.value() : config.getString("highwater.cluster.id");
        FirstMetadata metadata = new FirstMetadata(users.values(), release.value(), levels);
        new FormatOrder(clusterId, voters.value, metadata, ignoreFormatted.isGiven())
                .carryOut(config, node.file.value(), out);
        return 0;
    }
}
