package io.highwater.cli.restore;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.BackupCheck;
import io.highwater.broker.backup.store.BackupLease;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.UnfinishedTopics;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.ClusterRetries;
import io.highwater.cli.transfer.Lane;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.TargetTopic;
import io.highwater.storage.log.MoveState;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * Restores topics into a running cluster. It checks the cluster and the backup, says what it will do, writes one topic
 * after the other, and moves the groups. Each partition shows how far it has got, and the topic's mark what is left to do.
 */
public final class TopicRestore implements AutoCloseable {
    private final BackupStore store;
    private final TopicRestoreRequest request;
    private final BackupConsole console;
    private final ClusterAccess cluster;
    private final Leaders leaders;
    private final RestoreWorkers workers;
    private final GroupMoves groups;

    /** Reads nothing yet. */
    public TopicRestore(
            BackupStore store,
            ClusterConnection connection,
            String clusterId,
            TopicRestoreRequest request,
            BackupConsole console) {
        this.store = store;
        this.request = request;
        this.console = console;
        cluster = new ClusterAccess(
                connection, clusterId, connection.admin(), new ClusterRetries(request.maxWait(), console));
        leaders = new Leaders(cluster, RestoreWorkers.CLIENT_ID);
        workers = new RestoreWorkers(store, cluster, console);
        groups = new GroupMoves(request.groups(), cluster.admin(), cluster.retries());
    }

    /** Returns the exit code. */
    public int run(boolean isDryRun) throws IOException, InterruptedException {
        ChosenBackup backup = chooseBackup();
        BackupLease lease =
                isDryRun ? null : BackupLease.take(store, backup.manifest().parsedId(), console::note);
        try (lease) {
            return restoreFrom(backup, isDryRun);
        }
    }

    @Override
    public void close() {
        workers.close();
        leaders.close();
        cluster.close();
    }

    private int restoreFrom(ChosenBackup backup, boolean isDryRun) throws IOException, InterruptedException {
        List<TopicPlan> plans = new ArrayList<>();
        for (String name : request.topics()) {
            UnfinishedTopics.inBackup(backup.topic(name)).ifPresent(console::note);
            plans.add(plan(backup, backup.topic(name)));
        }
        groups.checkAllAreStopped();
        StoredLogs logs = new StoredLogs(store, backup, request, groups.logsIn(backup), findCorruption(backup));
        readGroups(backup, plans, logs);
        logs.checkTopics(workers);
        boolean hasBegun = false;
        for (int i = 0; i < plans.size(); i++) {
            TopicPlan early = plans.get(i);
            TopicPlan plan = early.withLargestRecord(
                    logs.largestRecordBytes(early.source().name()));
            if (!plan.neededForWrites().equals(early.neededForWrites())) {
                validate(plan);
            }
            PresentRecords present = plan.exists() ? PresentRecords.read(plan, leaders) : PresentRecords.NONE;
            plan = plan.keepingOffsets(present.last().isEmpty() ? mayPlace(plan) : present.arePlaced(plan, logs));
            present.checkOwn(plan, logs);
            plans.set(i, plan);
            hasBegun |= !present.last().isEmpty();
        }
        TopicRestoreReport report = new TopicRestoreReport(console, backup, request, plans, logs);
        report.plan(hasBegun);
        if (isDryRun) {
            return 0;
        }
        Map<String, Long> counts = new TreeMap<>();
        for (TopicPlan plan : plans) {
            try {
                restore(plan, logs);
                counts.put(plan.name(), logs.count(plan.source().name()));
            } catch (IOException e) {
                report.unfinished(plan);
                throw e;
            }
        }
        Map<String, String> faults = groups.commit();
        if (!request.groups().isEmpty()) {
            for (TopicPlan plan : plans) {
                target(plan.name()).configure(plan.markedSettings(true), plan.temporaryNames(), false);
            }
        }
        report.done(counts, faults);
        return faults.isEmpty() ? 0 : 1;
    }

    private ChosenBackup chooseBackup() throws IOException, InterruptedException {
        if (request.backup() != null) {
            return ChosenBackup.read(store, request.backup());
        }
        Set<String> targetIds = new HashSet<>();
        for (String name : request.topics()) {
            target(request.targetOf(name))
                    .find()
                    .ifPresent(topic -> targetIds.add(topic.topicId().toString()));
        }
        return ChosenBackup.newestWith(store, request.topics(), targetIds, console);
    }

    /** Refuses what it can before the backup is read, which may take hours. */
    private TopicPlan plan(ChosenBackup backup, BackupCatalog.Topic source) throws IOException, InterruptedException {
        TargetTopic target = target(request.targetOf(source.name()));
        Optional<TopicDescription> present = target.find();
        int replicas = present.isPresent()
                ? present.get().partitions().get(0).replicas().size()
                : target.possibleReplicas(source.partitions().size(), TopicPlan.replicasOf(source));
        int partitions = present.map(topic -> topic.partitions().size()).orElse(0);
        TopicPlan plan = TopicPlan.of(backup, source, target.name(), replicas, partitions);
        leaders.checkRights(
                "restore into", target.name(), AclOperation.READ, AclOperation.WRITE, AclOperation.ALTER_CONFIGS);
        if (plan.exists()) {
            var unused = PresentRecords.read(plan, leaders);
            if (partitions < plan.partitions()) {
                target.growTo(plan.partitions(), true);
            }
        }
        try {
            validate(plan);
            return plan;
        } catch (IOException e) {
            if (!(e.getCause() instanceof PolicyViolationException)) {
                throw e;
            }
            validate(plan.withoutMark()); // only a reminder, which is not worth a refusal
            return plan.withoutMark();
        }
    }

    /** Asks the cluster about each set of settings that the topic will get. */
    private void validate(TopicPlan plan) throws IOException, InterruptedException {
        TargetTopic target = target(plan.name());
        for (Map<String, String> settings : List.of(plan.settingsWhileWriting(), plan.markedSettings(true))) {
            if (plan.exists()) {
                target.configure(settings, plan.temporaryNames(), true);
            } else {
                target.create(plan.partitions(), plan.replicas(), settings, true);
            }
        }
    }

    private BackupCheck.Result findCorruption(ChosenBackup backup) throws IOException {
        if (!request.skipsCorrupt()) {
            return BackupCheck.Result.NO_FAULTS;
        }
        Set<String> needed = new HashSet<>(request.topics());
        groups.logsIn(backup).forEach(partition -> needed.add(partition.topic()));
        BackupCheck.Result found =
                BackupCheck.run(store, backup.manifest().parsedId(), needed::contains, console::onRead);
        found.faults().forEach(fault -> console.note("Warning: " + fault));
        return found;
    }

    private void readGroups(ChosenBackup backup, List<TopicPlan> plans, StoredLogs logs)
            throws IOException, InterruptedException {
        Map<String, String> topicIds = new HashMap<>();
        plans.forEach(plan -> topicIds.put(plan.source().name(), plan.source().id()));
        logs.check(GroupMoves.OFFSETS_TOPIC, workers);
        workers.forEach(
                groups.logsIn(backup),
                size -> size + " of the groups' offsets read",
                (partition, worker) ->
                        logs.of(partition).forEach(worker.store(), record -> groups.replay(record, topicIds)));
        groups.checkAllHaveOffsets();
    }

    /** A whole topic keeps its offsets, if the cluster and the login allow that. */
    private boolean mayPlace(TopicPlan plan) throws IOException, InterruptedException {
        return request.until() == null && leaders.may(plan.name(), AclOperation.ALTER) && leaders.takePlacedBatches();
    }

    private void restore(TopicPlan plan, StoredLogs logs) throws IOException, InterruptedException {
        TargetTopic target = target(plan.name());
        if (!plan.exists()) {
            target.create(plan.partitions(), plan.replicas(), plan.settingsWhileWriting(), false);
        }
        PresentRecords.read(plan, leaders).checkOwn(plan, logs); // a client may have created it since the plan
        target.configure(plan.settingsWhileWriting(), Set.of(), false);
        if (target.await(1).partitions().size() < plan.partitions()) {
            target.growTo(plan.partitions(), false);
        }
        List<TopicIdPartition> partitions = ClusterAccess.partitionsOf(target.await(plan.partitions()));
        leaders.call("change the settings of " + plan.name(), () -> {
            try {
                return leaders.checkSettings(Map.of(plan.name(), plan.neededForWrites()));
            } catch (IOException e) {
                target.configure(plan.settingsWhileWriting(), Set.of(), false); // a second run may just have ended
                throw e;
            }
        });
        String all = Phrases.size(logs.sizeBytes(plan.source().name()));
        workers.forEach(
                plan.sourcePartitions(),
                size -> plan.name() + ": " + size + " of " + all + " restored",
                (source, worker) -> {
                    TopicIdPartition partition = partitions.get(source.partition());
                    Lane lane = new Lane(
                            partition,
                            logs.producerIdOf(source, plan.keepsOffsets()),
                            plan.keepsOffsets() ? Lane.Kind.PLACED : Lane.Kind.ALONE,
                            MoveState.NONE,
                            Lane.Place.behind(0));
                    PartitionCopy copy = new PartitionCopy(lane, worker.leaders(), plan);
                    GroupMoves.Translation offsets = groups.translation(source, partition.topicPartition());
                    if (plan.keepsOffsets()) {
                        copy.writeWithOffsets(logs.of(source), worker.store(), offsets);
                    } else {
                        copy.writeWithNewOffsets(logs.of(source), worker.store(), offsets);
                    }
                });
        if (plan.keepsOffsets() && leaders.may(plan.name(), AclOperation.DELETE)) {
            Map<TopicIdPartition, Long> starts = new HashMap<>();
            // A log without records keeps its empty batch, by which another run recognises it.
            plan.sourcePartitions().stream()
                    .filter(source -> logs.of(source).count() > 0)
                    .forEach(source -> starts.put(
                            partitions.get(source.partition()),
                            logs.of(source).log().startOffset()));
            starts.values().removeIf(start -> start == 0);
            cluster.startAt(starts);
        }
        target.configure(plan.markedSettings(request.groups().isEmpty()), plan.temporaryNames(), false);
    }

    private TargetTopic target(String name) {
        return cluster.topic(name);
    }
}
