package io.highwater.cli;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.BackupCheck;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupLease;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.backup.store.UnfinishedTopics;
import io.highwater.broker.boot.Node;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.backup.RestoreReport;
import io.highwater.cli.backup.restore.NodeRestore;
import io.highwater.cli.backup.restore.RestorePlan;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.format.RestoredCluster;
import io.highwater.storage.dir.DirectoryRefusedException;
import io.highwater.text.Phrases;
import io.highwater.tiering.store.ObjectStores;
import java.io.IOException;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.internals.Topic;

/** {@code highwater restore} of a stopped node: says what comes back, and fills the node's log directories. */
final class NodeRestoreCommand extends StoreCommand {
    private final NodeOptions node = new NodeOptions(this, RestoreCommand.FILE);
    private final Option<String> brokerIds =
            text("--broker-ids LIST", "all brokers of the new cluster, with commas; by default those of the backup");
    private final Option<String> only = text("--topics LIST", RestoreCommand.TOPICS);
    private final Option<String> clusterId = text(
            "-t, --cluster-id ID", "the new cluster's id; by default one that follows from backup, brokers and topics");
    private final VoterOptions voters = new VoterOptions(this, meaning -> meaning);
    private final Option<Boolean> skipCorrupt = flag("--skip-corrupt", RestoreCommand.SKIP_CORRUPT);
    private final Option<Boolean> dryRun = flag("--dry-run", RestoreCommand.DRY_RUN);
    private final SortedSet<Integer> brokers = new TreeSet<>();

    NodeRestoreCommand() {
        super("restore", "[ID]", "fill the empty log directories of a stopped node");
    }

    @Override
    void check() throws WrongUsageException {
        for (String id : Values.items(brokerIds)) {
            brokers.add(Values.number(id, "--broker-ids takes node ids with commas"));
        }
        super.check();
    }

    @Override
    int work() throws IOException, DirectoryRefusedException, InterruptedException {
        if (only.isGiven()) {
            console.note(
                    "This restores a stopped node. To restore topics into a running cluster, add --bootstrap-server.");
        }
        BrokerConfig config = node.config();
        try (BackupStore store = storeOf(config)) {
            BackupId id = choose(store, named());
            BackupLease lease = dryRun.isGiven() ? null : BackupLease.take(store, id, console::note);
            try (lease) {
                Manifest manifest = store.manifest(id);
                return restore(config, store, manifest, store.readJson(manifest.catalog(), BackupCatalog.class));
            }
        }
    }

    private int restore(BrokerConfig config, BackupStore store, Manifest manifest, BackupCatalog catalog)
            throws IOException, DirectoryRefusedException, InterruptedException {
        SortedSet<String> topics = new TreeSet<>(Values.items(only));
        BackupCheck.Result skipped = findCorruption(
                store, manifest, name -> topics.isEmpty() || topics.contains(name) || Topic.isInternal(name));
        RestorePlan.Request request = new RestorePlan.Request(
                brokers,
                topics,
                clusterId.isGiven() ? clusterId.value() : config.getString("highwater.cluster.id"),
                skipped.lost());
        RestoredCluster cluster = RestorePlan.of(manifest, catalog, request);
        checkNode(config, cluster, catalog);
        NodeSettings settings = Node.settings(config);
        NodeRestore restore = new NodeRestore(store, manifest, cluster, config, settings, skipped);
        RestoreReport report = new RestoreReport(console, manifest, catalog, cluster, config);
        report.plan(request, restore, store);
        catalog.topics().stream()
                .filter(topic -> topics.isEmpty() || topics.contains(topic.name()))
                .forEach(topic -> UnfinishedTopics.inBackup(topic).ifPresent(console::note));
        restore.check(voters.value);
        if (!dryRun.isGiven()) {
            RootWarning.of(node.file.value(), settings.allDirectories()).ifPresent(console::note);
            String all = Phrases.size(restore.sizeBytes());
            restore.run(voters.value, bytes -> console.progress(Phrases.size(bytes) + " of " + all + " written"));
            report.done(request);
        }
        return 0;
    }

    /** Reads the backup once before the restore, so that the plan names the losses, and all nodes agree on them. */
    private BackupCheck.Result findCorruption(BackupStore store, Manifest manifest, Predicate<String> topics)
            throws IOException {
        if (!skipCorrupt.isGiven()) {
            return BackupCheck.Result.NO_FAULTS;
        }
        BackupCheck.Result found = BackupCheck.run(store, manifest.parsedId(), topics, console::onRead);
        found.faults().forEach(fault -> console.note("Warning: " + fault));
        if (!found.restorable()) {
            throw new IOException("the backup " + manifest.id() + " has lost its metadata: choose another one");
        }
        return found;
    }

    private static void checkNode(BrokerConfig config, RestoredCluster cluster, BackupCatalog catalog)
            throws IOException {
        if (config.isBroker() != cluster.brokers().contains(config.nodeId())) {
            throw new IOException("node " + config.nodeId() + (config.isBroker() ? " is a broker" : " is no broker")
                    + ", and the restored cluster would have the brokers " + BackupConsole.withCommas(cluster.brokers())
                    + ": name all its brokers with --broker-ids");
        }
        String own = config.tieredStore();
        String original = catalog.tieredStore();
        if (config.isBroker() && own != null && original != null && ObjectStores.isSamePlace(own, original)) {
            throw new IOException("highwater.tiered.store is that of the original, whose objects the restored cluster"
                    + " could delete. It needs none of them: give it another directory or prefix");
        }
    }
}
