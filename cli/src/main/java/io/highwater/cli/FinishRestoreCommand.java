package io.highwater.cli;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.cli.backup.FinishScope;
import io.highwater.cli.backup.RestoreFinish;
import io.highwater.cli.backup.restore.SuspendedSettings;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/** {@code highwater restore --finish}. */
final class FinishRestoreCommand extends StoreCommand {
    private final NodeOptions node = new NodeOptions(this, RestoreCommand.FILE);
    private final ClusterOptions running = new ClusterOptions(this, RestoreCommand.CLUSTER);
    private final Option<String> topics = text("--topics LIST", RestoreCommand.TOPICS);
    private final Option<Boolean> all =
            flag("--all", "with --finish: finish all restores in the cluster, also those of others");

    FinishRestoreCommand() {
        super("restore --finish", "[ID]", "end the restore of a running cluster");
        var unused = flag(
                "--finish",
                "give the restored topics of a running cluster their retention, compaction and tiering back;"
                        + " if several restores are unfinished, it needs --topics or --all");
    }

    @Override
    void check() throws WrongUsageException {
        super.check();
        exclude(topics, all);
        refuseIf(Values.items(topics).contains(""), topics + " has an empty name");
    }

    @Override
    int work() throws WrongUsageException, IOException, InterruptedException {
        ClusterConnection connection = running.namedOrLocal(true, Map.of());
        String clusterId = connection.confirm(console::note).id();
        FinishScope scope = new FinishScope(
                operands.isEmpty() ? null : operands.get(0), new TreeSet<>(Values.items(topics)), all.isGiven());
        try (Admin admin = connection.admin()) {
            RestoreFinish.Result result = RestoreFinish.run(admin, scope, id -> readSuspended(id, clusterId), console);
            if (!result.changedTopics().isEmpty()) {
                console.note("Changed: " + Phrases.list(result.changedTopics()) + ".");
            }
            List<String> lines = new ArrayList<>(result.faults());
            lines.add("Topics that have got settings back: "
                    + result.changedTopics().size());
            console.result(result, lines);
            return result.faults().isEmpty() ? 0 : 1;
        } catch (ExecutionException e) {
            throw connection.failure(e);
        }
    }

    private SuspendedSettings readSuspended(@Nullable String id, String clusterId) throws IOException {
        try (BackupStore store = storeOf(node.configOfStore())) {
            Manifest manifest =
                    store.manifest(choose(store, id == null ? null : Objects.requireNonNull(BackupId.parse(id))));
            if (clusterId.equals(manifest.clusterId())) {
                throw new IllegalArgumentException("this cluster has made the backup " + manifest.id()
                        + ": name the restored cluster, and the backup that it comes from");
            }
            BackupCatalog catalog = store.readJson(manifest.catalog(), BackupCatalog.class);
            return SuspendedSettings.of(catalog.fileSettings(), catalog.topics());
        }
    }
}
