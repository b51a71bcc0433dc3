package io.highwater.cli.restore;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.BackupCheck;
import io.highwater.broker.backup.store.BackupLease;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.UnfinishedTopics;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * Restores topics into a running cluster. It checks the cluster and the backup, says what it will do, writes one topic
 * after the other, and moves the groups. Each partition shows how far it has got, and the topic's mark what is left to do.
 */
public final class TopicRestore implements AutoCloseable {
    private static final List<AclOperation> NEEDED_RIGHTS =
            List.of(AclOperation.READ, AclOperation.WRITE, AclOperation.ALTER_CONFIGS);

    private final BackupStore store;
    private final TopicRestoreRequest request;
    private final BackupConsole console;
    private final Admin admin;
    private final ClusterRetries retries;
    private final RestoreWorkers workers;
    private final GroupMoves groups;

    /** Reads nothing yet. */
    public TopicRestore(
            BackupStore store, ClusterConnection connection, TopicRestoreRequest request, BackupConsole console) {
        this.store = store;
        this.request = request;
        this.console = console;
        admin = connection.admin();
        retries = new ClusterRetries(request.maxWait(), console);
        workers = new RestoreWorkers(store, connection, console);
        groups = new GroupMoves(request.groups(), admin, retries);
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
        admin.close(Duration.ZERO);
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
        long presentCount = 0;
        for (int i = 0; i < plans.size(); i++) {
            TopicPlan early = plans.get(i);
            TopicPlan plan = early.withLargestRecord(
                    logs.largestRecordBytes(early.source().name()));
            if (!plan.neededForWrites().equals(early.neededForWrites())) {
                validate(plan);
            }
            plans.set(i, plan);
            presentCount += plan.exists() ? checkRecords(plan, logs::isProducerOf) : 0;
        }
        TopicRestoreReport report = new TopicRestoreReport(console, backup, request, plans, logs);
        report.plan(presentCount);
        if (isDryRun) {
            return 0;
        }
        Map<String, Long> counts = new TreeMap<>();
        for (TopicPlan plan : plans) {
            try {
                counts.put(plan.name(), restore(plan, logs));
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
        workers.forEach(
                List.of(target),
                size -> "looking at " + target.name(),
                (topic, worker) -> topic.checkRights("restore into", NEEDED_RIGHTS, worker.brokers()));
        if (plan.exists()) {
            checkRecords(plan, (partition, producerId) -> RestoreProducer.isRestore(producerId));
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
                        logs.of(partition).forEach(worker.store(), (record, codec) -> groups.replay(record, topicIds)));
        groups.checkAllHaveOffsets();
    }

    /** Fails unless all records of the topic are from a restore, and returns their number. */
    private long checkRecords(TopicPlan plan, BiPredicate<TopicPartition, Long> isOwnProducer)
            throws IOException, InterruptedException {
        TargetTopic target = target(plan.name());
        TopicDescription topic = target.await(1);
        int partitions = topic.partitions().size();
        if (partitions > plan.partitions()) {
            throw new IOException(plan.name() + " has " + partitions + " partitions, and " + plan.partitions()
                    + " in the backup. " + TargetTopic.ALTERNATIVES);
        }
        AtomicLong count = new AtomicLong();
        workers.forEach(
                plan.sourcePartitions().subList(0, partitions),
                size -> "looking at the partitions of " + plan.name(),
                (source, worker) -> count.addAndGet(
                        partition(plan, topic, source, worker).restoredCount(id -> isOwnProducer.test(source, id))));
        return count.get();
    }

    /** Returns the number of its records. */
    private long restore(TopicPlan plan, StoredLogs logs) throws IOException, InterruptedException {
        TargetTopic target = target(plan.name());
        if (!plan.exists()) {
            target.create(plan.partitions(), plan.replicas(), plan.settingsWhileWriting(), false);
        }
        checkRecords(plan, logs::isProducerOf); // a client may have created it since the plan
        target.configure(plan.settingsWhileWriting(), Set.of(), false);
        if (target.await(1).partitions().size() < plan.partitions()) {
            target.growTo(plan.partitions(), false);
        }
        TopicDescription topic = target.await(plan.partitions());
        String all = Phrases.size(logs.sizeBytes(plan.source().name()));
        Map<TopicPartition, Long> counts = new ConcurrentHashMap<>();
        workers.forEach(
                plan.sourcePartitions(),
                size -> plan.name() + ": " + size + " of " + all + " restored",
                (source, worker) -> {
                    TargetPartition partition = partition(plan, topic, source, worker);
                    PartitionCopy copy = new PartitionCopy(partition, logs.producerIdOf(source), plan.batchBytes());
                    GroupMoves.Translation offsets =
                            groups.translation(source, new TopicPartition(plan.name(), source.partition()));
                    logs.of(source).forEach(worker.store(), (record, codec) -> {
                        offsets.onRecord(record.offset(), copy.nextOffset());
                        copy.add(record, codec);
                    });
                    copy.flush();
                    offsets.onEnd(copy.nextOffset());
                    counts.put(source, copy.nextOffset());
                });
        workers.forEach(
                counts.entrySet(),
                size -> "looking at the partitions of " + plan.name(),
                (count, worker) -> partition(plan, topic, count.getKey(), worker)
                        .checkNoneIsRepeated(count.getValue(), logs.producerIdOf(count.getKey())));
        target.configure(plan.markedSettings(request.groups().isEmpty()), plan.temporaryNames(), false);
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    private TargetPartition partition(
            TopicPlan plan, TopicDescription topic, TopicPartition source, RestoreWorkers.Worker worker) {
        int index = source.partition();
        return new TargetPartition(
                new TopicPartition(plan.name(), index),
                new RemoteLeader(target(plan.name()), topic, index, plan.neededForWrites(), worker.brokers()),
                retries::call);
    }

    private TargetTopic target(String name) {
        return new TargetTopic(name, admin, retries);
    }
}
