package io.highwater.cli.backup;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.BackupHistories;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.LostRange;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.backup.restore.NodeRestore;
import io.highwater.cli.backup.restore.RestorePlan;
import io.highwater.controlplane.format.RestoredCluster;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.internals.Topic;

/** Says before a restore what comes back and what does not, and afterwards what is left to do. */
public record RestoreReport(
        BackupConsole console, Manifest manifest, BackupCatalog catalog, RestoredCluster cluster, BrokerConfig config) {
    private static final int MAX_LISTED_TOPICS = 50;

    private static final String STATE_OUTSIDE =
            "State outside the cluster is newer than the backup, and can give wrong results without an error. Before the"
                    + " clients start, delete the state.dir of each Kafka Streams instance; start Flink from a checkpoint"
                    + " or savepoint from before the backup, or without state; and reset offsets that sinks store themselves.";

    /** The last line of JSON. */
    record Result(String id, String clusterId, int nodeId, List<LostRange> lost) {}

    /** Before anything is written. */
    public void plan(RestorePlan.Request request, NodeRestore node, BackupStore store) {
        List<String> topics = cluster.topics().stream()
                .map(RestoredCluster.Topic::name)
                .filter(name -> !Topic.isInternal(name))
                .toList();
        List<String> notes = notes();
        notes.addAll(doubtsAboutChoice(store));
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("backup", BackupConsole.fieldsOf(manifest));
        fields.put("clusterId", cluster.clusterId());
        fields.put("brokers", cluster.brokers());
        fields.put("topics", topics);
        fields.put("replicas", node.replicaCount());
        fields.put("bytes", node.sizeBytes());
        fields.put("notes", notes);
        fields.put("lost", request.lost());
        List<String> lines = new ArrayList<>(List.of(
                "The backup %s has cluster %s as it was at %s."
                        .formatted(manifest.id(), manifest.clusterId(), BackupConsole.timeOf(manifest)),
                "It comes back as cluster %s on the brokers %s, with the committed offsets of groups, and with settings, ACLs, users and quotas."
                        .formatted(cluster.clusterId(), BackupConsole.withCommas(cluster.brokers())),
                "Topics (%d of %d): %s%s"
                        .formatted(
                                topics.size(),
                                manifest.topics(),
                                String.join(", ", topics.subList(0, Math.min(topics.size(), MAX_LISTED_TOPICS))),
                                topics.size() > MAX_LISTED_TOPICS ? " and more; --json lists all" : ""),
                "Node %d gets %d logs with %s, those of groups included."
                        .formatted(config.nodeId(), node.replicaCount(), Phrases.size(node.sizeBytes()))));
        if (!request.topics().isEmpty()) {
            catalog.topics().stream()
                    .filter(topic -> topics.contains(topic.name()))
                    .limit(MAX_LISTED_TOPICS)
                    .forEach(topic -> lines.add("%s had %d partitions, and the settings %s."
                            .formatted(topic.name(), topic.partitions().size(), new TreeMap<>(topic.settings()))));
        }
        lines.addAll(notes);
        request.lost().forEach(range -> lines.add(range.sentence()));
        console.result(Map.of("plan", fields), lines);
    }

    /** When the node can start. */
    public void done(RestorePlan.Request request) {
        List<String> lines = new ArrayList<>();
        lines.add("Node " + config.nodeId() + " is restored"
                + (request.lost().isEmpty() ? "." : ", without the lost offsets above."));
        if (!(config.isController() && cluster.brokers().equals(List.of(config.nodeId())))
                || config.quorumVoters().size() > 1) {
            lines.add("Each other node needs: highwater restore " + manifest.id() + " -c FILE --broker-ids "
                    + BackupConsole.withCommas(cluster.brokers())
                    + (request.topics().isEmpty() ? "" : " --topics " + BackupConsole.withCommas(request.topics()))
                    + (request.lost().isEmpty() ? "" : " --skip-corrupt")
                    + (request.clusterId() == null ? "" : " -t " + request.clusterId()));
        }
        lines.addAll(missingSettings());
        lines.add(STATE_OUTSIDE);
        lines.add("Start all nodes, look at the topics, and restart the clients.");
        lines.add(
                "Retention, compaction and tiering are off. If this cluster is to stay, switch them on: highwater restore "
                        + manifest.id() + " --finish --bootstrap-server HOST:PORT");
        console.result(new Result(manifest.id(), cluster.clusterId(), config.nodeId(), request.lost()), lines);
    }

    /** Another backup that cannot be read must not stop this restore. */
    private List<String> doubtsAboutChoice(BackupStore store) {
        List<String> notes = new ArrayList<>();
        if (manifest.topics() == 0) {
            notes.add("This backup has no topics; highwater backup list shows whether another one has.");
        }
        try {
            BackupHistories histories = new BackupHistories(store);
            BackupId other = histories.newestOutside(histories.of(manifest.parsedId()), manifest.clusterId());
            if (other != null) {
                notes.add("The store has another history with the same cluster id, which ends with the backup " + other
                        + ". Check with highwater backup list that you restore the right one.");
            }
        } catch (IOException e) {
            notes.add("Cannot tell whether the store has another history with the same cluster id: " + e.getMessage());
        }
        return notes;
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>();
        notes.add(
                "Later records are missing, and their offsets will be used again. Open and prepared transactions are"
                        + " aborted. ACLs and users that were deleted since exist again. Per-broker dynamic configs are not restored.");
        notes.add(STATE_OUTSIDE);
        if (!manifest.excludedTopics().isEmpty()) {
            notes.add("The backup was made without the topics " + BackupConsole.withCommas(manifest.excludedTopics())
                    + ", which do not come back.");
        }
        if (cluster.brokers().size() < manifest.brokers().size()) {
            notes.add("A cluster-wide min.insync.replicas, which most clusters have, comes back and overrides the file."
                    + " Lower it with kafka-configs if there are too few brokers for it.");
        }
        for (String name : List.of("default.replication.factor", "offsets.topic.replication.factor")) {
            if (config.isBroker() && config.getInt(name) > cluster.brokers().size()) {
                notes.add(name + "=" + config.getInt(name) + " asks for more brokers than there will be: lower it.");
            }
        }
        notes.addAll(missingSettings());
        return notes;
    }

    private List<String> missingSettings() {
        Set<String> given = config.fromFile().keySet();
        List<String> missing = new ArrayList<>(catalog.fileSettings().missingAuthorizer(given));
        if (config.isBroker()) {
            missing.addAll(catalog.fileSettings().missingRetention(given));
        }
        missing.replaceAll(sentence -> "This node's file lacks a setting. " + sentence);
        return missing;
    }
}
