package io.highwater.broker.cli;

import io.highwater.broker.boot.DirectoryRights;
import io.highwater.broker.boot.Node;
import io.highwater.broker.boot.NodeFormatting;
import io.highwater.broker.boot.OfflineDirectories;
import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.LogDirectoryIdentity;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.format.FirstMetadata;
import io.highwater.controlplane.format.NodeFormat;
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
        NodeSettings settings = Node.settings(config);
        boolean skipsSome = false;
        if (ignoreFormatted.isGiven()) { // as scripts do before each start
            OfflineDirectories offline = OfflineDirectories.forFormat(settings);
            offline.sentences().forEach(sentence -> out.println("warning: " + sentence));
            settings = offline.usable();
            skipsSome = !offline.causes().isEmpty();
        }
        RootWarning.of(node.file.value(), settings.allDirectories()).ifPresent(out::println);
        try {
            if (ignoreFormatted.isGiven() && NodeFormat.isFormatted(settings)) {
                NodeFormat.check(settings, clusterId);
                out.println((skipsSome ? "All other" : "All") + " log directories are formatted already.");
                return 0;
            }
            DirectoryRights.require(settings.allDirectories());
            NodeIdentity identity = NodeFormat.format(
                    settings,
                    clusterId,
                    voters.value,
                    new FirstMetadata(users.values(), release.value(), levels),
                    NodeFormatting.otherControllers(config));
            out.println("Formatted for node " + identity.nodeId() + " of cluster " + identity.clusterId() + ":");
            for (LogDirectoryIdentity directory : identity.directories()) {
                out.println("  " + directory.path() + " (directory id " + directory.id() + ")");
            }
            if (clusterId == null && (config.quorumVoters().size() > 1 || voters.value != null)) {
                out.println(
                        "All nodes of a cluster need the same id: format the others with -t " + identity.clusterId());
            }
            return 0;
        } catch (ControlPlaneException e) {
            throw new StartRefusedException(Reason.of(e), e);
        }
    }
}
