package io.highwater.broker.replicas.recovery.sweep;

import static io.highwater.broker.replicas.recovery.sweep.SimulatedController.NODES;

import io.highwater.storage.dir.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A stopped cluster with a past, from which many cases begin: several segments and leader epochs, old and young records,
 * transactions across segments, and deleted, compacted or tiered records.
 *
 * @param versions by node: the contents of its directory at several times, the present last
 */
record History(
        SimulatedController controller,
        SimulatedStore store,
        Workload workload,
        long nowMs,
        Map<Integer, List<Map<String, byte[]>>> versions) {

    static History make(Path root, LogKind kind, int seed) throws Exception {
        Random random = new Random(seed);
        SimulatedCluster cluster =
                new SimulatedCluster(root, new SimulatedController(kind.settings()), new SimulatedStore(), 0);
        Map<Integer, List<Map<String, byte[]>>> versions = new TreeMap<>();
        for (int id : NODES) {
            cluster.format(id);
            versions.put(id, new ArrayList<>());
            cluster.start(id, false);
        }
        Workload workload = new Workload(kind);
        // Retention would delete the first segment if it had only these.
        workload.write(cluster, random, 4, 8 * LogKind.DAY_MS);
        for (int part = 0; part < 4; part++) {
            workload.write(cluster, random, 7 + random.nextInt(5), LogKind.DAY_MS);
            if (part == 1 && kind != LogKind.COMPACTED && seed % 2 == 0) {
                workload.deleteRecords(cluster, 4);
            }
            if (part % 2 == 1) {
                cluster.maintain();
            }
            cluster.controller.prefer(1 + random.nextInt(NODES.size()));
            int restarted = 1 + part % NODES.size();
            cluster.stop(restarted);
            for (int id : NODES) {
                versions.get(id).add(Vandal.contentsOf(cluster.directoryOf(id)));
            }
            cluster.start(restarted, false);
            cluster.await("all are in sync", cluster::isWhole);
        }
        for (int id : NODES) {
            cluster.stop(id);
            versions.get(id).add(Vandal.contentsOf(cluster.directoryOf(id)));
        }
        FileTree.delete(root);
        return new History(cluster.controller, cluster.store, workload, cluster.clock.wallMs(), versions);
    }

    /** Writes the directories. No broker runs yet. */
    SimulatedCluster restore(Path root) throws IOException {
        SimulatedCluster cluster = new SimulatedCluster(root, new SimulatedController(controller), store.copy(), nowMs);
        for (int id : NODES) {
            Files.createDirectories(cluster.directoryOf(id).resolve(SimulatedController.NAME.toString()));
            List<Map<String, byte[]>> all = versions.get(id);
            for (var file : all.get(all.size() - 1).entrySet()) {
                Files.write(cluster.directoryOf(id).resolve(file.getKey()), file.getValue());
            }
        }
        return cluster;
    }
}
