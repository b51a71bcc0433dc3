package io.highwater.cli;

import io.highwater.broker.backup.store.BackupStore;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.client.InternalTopics;
import io.highwater.cli.restore.TopicRestore;
import io.highwater.cli.restore.TopicRestoreRequest;
import io.highwater.scheduling.Clock;
import io.highwater.text.TimeReader;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.common.internals.Topic;

/** {@code highwater restore --topics} with a running cluster. */
final class TopicRestoreCommand extends StoreCommand {
    private final NodeOptions node = new NodeOptions(this, RestoreCommand.FILE);
    private final ClusterOptions running = new ClusterOptions(this, RestoreCommand.CLUSTER);
    private final Option<String> topics = text("--topics LIST", RestoreCommand.TOPICS);
    private final Option<String> newName = text("--as NAME", "in a running cluster: another name for the one topic");
    private final Option<Instant> until = option(
            "--until TIME",
            "in a running cluster: only records up to this time, such as 2026-12-29T14:00:00Z",
            TopicRestoreCommand::timeOf);
    private final Option<String> groups = text(
            "--groups LIST",
            "in a running cluster: restore the offsets of these groups, which must have no members; separated by commas");
    private final Option<Boolean> skipCorrupt = flag("--skip-corrupt", RestoreCommand.SKIP_CORRUPT);
    private final Option<Boolean> dryRun = flag("--dry-run", RestoreCommand.DRY_RUN);

    TopicRestoreCommand() {
        super("restore --topics LIST", "[ID]", "with --bootstrap-server: restore topics into that running cluster");
    }

    @Override
    void check() throws WrongUsageException {
        super.check();
        List<String> names = new ArrayList<>(namesOf(topics));
        refuseIf(newName.isGiven() && names.size() > 1, "--as needs a single topic in --topics");
        names.addAll(newName.values());
        for (String topic : names) {
            refuseIf(!Topic.isValid(topic), topic + " is no valid name of a topic");
            refuseIf(
                    InternalTopics.contains(topic),
                    topic + " is internal, and cannot be restored into a running cluster");
        }
    }

    @Override
    int work() throws WrongUsageException, IOException, InterruptedException {
        TopicRestoreRequest request = new TopicRestoreRequest(
                named(),
                namesOf(topics),
                newName.value(),
                until.value(),
                namesOf(groups),
                skipCorrupt.isGiven(),
                Duration.ofMillis(waitMs()));
        try (BackupStore store = storeOf(node.configOfStore())) {
            if (request.backup() != null) {
                var unused = choose(store, request.backup()); // fails if there is none
            }
            ClusterConnection connection = running.named();
            String clusterId = connection.confirm(console::note).id();
            try (TopicRestore restore = new TopicRestore(store, connection, clusterId, request, console)) {
                return restore.run(dryRun.isGiven());
            }
        }
    }

    private static SortedSet<String> namesOf(Option<String> option) throws WrongUsageException {
        SortedSet<String> names = new TreeSet<>(Values.items(option));
        refuseIf(names.contains(""), option + " has an empty name");
        return names;
    }

    private static Instant timeOf(String text) throws WrongUsageException {
        try {
            return new TimeReader(null, Clock.SYSTEM.now()).end(text);
        } catch (DateTimeException e) {
            throw new WrongUsageException("--until: \"" + text + "\" " + e.getMessage());
        }
    }
}
