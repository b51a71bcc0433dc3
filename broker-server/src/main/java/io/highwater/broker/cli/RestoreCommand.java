package io.highwater.broker.cli;

import io.highwater.broker.backup.restore.NodeRestore;
import io.highwater.broker.backup.restore.RestorePlan;
import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.boot.Node;
import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.backup.BackupConsole;
import io.highwater.broker.cli.backup.RestoreFinish;
import io.highwater.broker.cli.backup.RestoreReport;
import io.highwater.broker.cli.client.ClusterConnection;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.format.RestoredCluster;
import io.highwater.coordination.history.Phrases;
import io.highwater.storage.dir.DirectoryRefusedException;
import io.highwater.tiering.store.ObjectStores;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigException;

/** {@code highwater restore}: says what comes back and restores one node, or finishes the restore of a running cluster. */
record RestoreCommand(BackupConsole console) implements Command {
    @Override
    public int run(Arguments arguments) throws WrongUsageException, InterruptedException {
        try {
            BrokerConfig config = arguments.config();
            try (BackupStore store = BackupCommand.storeOf(config)) {
                List<String> operands = arguments.operands();
                Manifest manifest =
                        store.manifest(BackupCommand.choose(store, operands.isEmpty() ? null : operands.get(0)));
                BackupCatalog catalog = store.readJson(manifest.catalog(), BackupCatalog.class);
                return arguments.has(Option.FINISH)
                        ? finish(arguments, manifest, catalog)
                        : restore(arguments, config, store, manifest, catalog);
            }
        } catch (IOException
                | DirectoryRefusedException
                | ControlPlaneException
                | StartRefusedException
                | ConfigException
                | IllegalArgumentException e) {
            return console.failure(e instanceof FileSystemException ? e.toString() : Reason.of(e));
        }
    }

    private int restore(
            Arguments arguments, BrokerConfig config, BackupStore store, Manifest manifest, BackupCatalog catalog)
            throws IOException, DirectoryRefusedException, InterruptedException {
        RestorePlan.Request request = new RestorePlan.Request(
                itemsOf(arguments, Option.BROKER_IDS)
                        .map(Integer::valueOf)
                        .collect(Collectors.toCollection(TreeSet::new)),
                itemsOf(arguments, Option.TOPICS).collect(Collectors.toCollection(TreeSet::new)),
                arguments.has(Option.CLUSTER_ID)
                        ? arguments.value(Option.CLUSTER_ID)
                        : config.getString("highwater.cluster.id"));
        RestoredCluster cluster = RestorePlan.of(manifest, catalog, request);
        checkNode(config, cluster, catalog);
        NodeSettings node = Node.settings(config);
        NodeRestore restore = new NodeRestore(store, manifest, cluster, config, node, console::note);
        RestoreReport report = new RestoreReport(console, manifest, catalog, cluster, config);
        report.plan(request, restore, store);
        restore.check(arguments.voters());
        if (!arguments.has(Option.DRY_RUN)) {
            RootWarning.of(arguments.file(), node.allDirectories()).ifPresent(console::note);
            String all = Phrases.size(restore.sizeBytes());
            restore.run(arguments.voters(), bytes -> console.progress(Phrases.size(bytes) + " of " + all + " written"));
            report.done(request);
        }
        return 0;
    }

    private static Stream<String> itemsOf(Arguments arguments, Option option) {
        return arguments.values(option).stream()
                .flatMap(list -> Arrays.stream(list.split(",", -1)))
                .map(String::strip);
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

    private int finish(Arguments arguments, Manifest manifest, BackupCatalog catalog)
            throws WrongUsageException, IOException, InterruptedException {
        ClusterConnection connection = arguments.cluster(BalanceCommandLine.DEFAULT_SERVER);
        ClusterConnection.Cluster cluster = connection.describe(List.of());
        console.note(connection.introduce(cluster));
        if (cluster.id().equals(manifest.clusterId())) {
            throw new IOException("this cluster has made the backup " + manifest.id()
                    + ": name the restored cluster, and the backup that it comes from");
        }
        connection.checkAddresses(cluster);
        try (Admin admin = connection.admin()) {
            RestoreFinish.Result result = RestoreFinish.run(admin, manifest.id(), catalog, console);
            List<String> lines = new ArrayList<>(result.faults());
            lines.add("Topics that have got settings back: "
                    + result.changedTopics().size());
            console.result(result, lines);
            return result.faults().isEmpty() ? 0 : 1;
        } catch (ExecutionException e) {
            throw connection.failure(e);
        }
    }
}
