package io.highwater.itests.released;

import io.highwater.broker.backup.store.TopicRestoreMark;
import io.highwater.itests.rig.NodeProcess;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/** What releases store for backups from 0.5 on, and the JSON fields and metrics that they show of it. */
final class StoredBackups {
    /** The node that has made the backups, and its tiered store. */
    static final String ORIGINAL = "backed-up.zip";

    static final String ORIGINAL_TIER = "backed-up-store.zip";

    /** The store with its two backups. The second uses pieces of the first. */
    static final String STORE = "backups.zip";

    /** The same after two more, by an empty cluster with the same id. */
    static final String STORE_WITH_SUCCESSOR = "backups-with-successor.zip";

    /** A node into which the second backup was restored, before its first start; and what clients then read. */
    static final String RESTORED = "restored.zip";

    static final String CONTENT = "restored.txt";
    /** From 0.7 on: that node with the mark of a topic's restore; and the topic's settings once that is finished. */
    static final String MARKED = "marked.zip";

    static final String MARKED_TIER = "marked-store.zip";
    static final String FINISHED_CONTENT = "marked-finished.txt";

    static final String RESTORED_ID = "UmVzdG9yZWRDbHVzdGVyMQ";

    private final Set<String> lines = new TreeSet<>();
    private final HttpSurface surface = new HttpSurface(lines);
    private final Build build;
    private final Path archives;
    private final Path scratch;

    private StoredBackups(Build build, Path archives, Path scratch) {
        this.build = build;
        this.archives = archives;
        this.scratch = scratch;
    }

    /** Writes the files into {@code archives}, and returns the fields and metrics. Needs a build of 0.7 or later. */
    static Set<String> record(Build build, Path archives, Path scratch) throws Exception {
        StoredBackups backups = new StoredBackups(build, archives, scratch);
        backups.restore(backups.backUp());
        backups.backUpASuccessor();
        backups.lines.removeIf(line -> !line.startsWith("field ") && !line.contains("backup"));
        return backups.lines;
    }

    /** A cluster of one node, which is not started. All in one {@code scratch} share the store of backups. */
    static BuildCluster cluster(Build build, Path scratch, String name) {
        BuildCluster cluster = new BuildCluster(build, scratch.resolve(name));
        NodeProcess node = cluster.node(1);
        node.addSettings(QueueAndTier.settings(tierOf(scratch, name)));
        node.addSettings(Map.of(
                "highwater.backup.store",
                storeIn(scratch).toUri().toString(),
                "log.dirs",
                node.data().toString()));
        return cluster;
    }

    static Path storeIn(Path scratch) {
        return scratch.resolve("backups");
    }

    static Path tierOf(Path scratch, String name) {
        return scratch.resolve(name + "-tier");
    }

    /** The settings of the restored topic, once the broker knows that its mark is gone. */
    static List<String> finishedCopy(String address) {
        return BuildCluster.eventually()
                .until(() -> StoredContent.of(address), all -> !all.toString().contains(TopicRestoreMark.SETTING))
                .stream()
                .filter(line -> line.contains(" copy"))
                .toList();
    }

    private String backUp() throws Exception {
        String id = "";
        try (BuildCluster cluster = cluster(build, scratch, "original")) {
            NodeProcess node = cluster.startFirst(Map.of());
            for (int round = 1; round <= 2; round++) {
                try (Workload workload = new Workload(node.address())) {
                    if (round == 1) {
                        workload.create();
                    }
                    workload.write(round);
                    id = run("backup", "--bootstrap-server", node.address()).getString("id");
                }
            }
            surface.get(node.http("/metrics"));
            cluster.stopFirst();
            Archives.pack(node.data(), archives.resolve(ORIGINAL));
            String file = node.settingsFile().toString();
            run("backup list", "-c", file);
            run("backup verify", "-c", file);
            run("backup expire", "--keep", "1", "--dry-run", "-c", file);
            run("backup delete", id, "--dry-run", "-c", file);
        }
        Archives.pack(tierOf(scratch, "original"), archives.resolve(ORIGINAL_TIER));
        Archives.pack(storeIn(scratch), archives.resolve(STORE));
        return id;
    }

    private void restore(String id) throws Exception {
        try (BuildCluster cluster = cluster(build, scratch, "restored")) {
            NodeProcess node = cluster.node(1);
            node.addSettings("highwater.cluster.id=" + RESTORED_ID);
            String file = node.settingsFile().toString();
            run("restore", id, "-c", file);
            Archives.pack(node.data(), archives.resolve(RESTORED));
            Files.write(
                    archives.resolve(CONTENT),
                    StoredContent.of(cluster.startFirst(Map.of()).address()));
            run("restore --finish", id, "-c", file, "--bootstrap-server", node.address());
            run("restore --topics", "orders", id, "--as", "copy", "-c", file, "--bootstrap-server", node.address());
            // The first upload creates the store, some time after the restore has switched tiering on again.
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.address()))) {
                QueueAndTier.awaitOnlyInStore(admin, 1);
            }
            cluster.stopFirst();
            Archives.pack(node.data(), archives.resolve(MARKED));
            Archives.pack(tierOf(scratch, "restored"), archives.resolve(MARKED_TIER));
            run(
                    "restore --finish",
                    "--bootstrap-server",
                    cluster.startFirst(Map.of()).address());
            Files.write(archives.resolve(FINISHED_CONTENT), finishedCopy(node.address()));
        }
    }

    private void backUpASuccessor() throws IOException {
        try (BuildCluster cluster = cluster(build, scratch, "successor")) {
            String address = cluster.startFirst(Map.of()).address();
            run("backup", "--bootstrap-server", address);
            run("backup", "--bootstrap-server", address);
        }
        Archives.pack(storeIn(scratch), archives.resolve(STORE_WITH_SUCCESSOR));
    }

    private JsonObject run(String command, String... options) {
        JsonObject result = new CommandLine(build, scratch)
                .json(Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(options))
                        .toArray(String[]::new));
        surface.addFields(command + " ", result);
        return result;
    }
}
