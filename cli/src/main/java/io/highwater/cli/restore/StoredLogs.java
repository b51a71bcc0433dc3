package io.highwater.cli.restore;

import io.highwater.broker.backup.store.BackupCheck;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.LostRange;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** The logs of a backup that one restore of topics needs. */
final class StoredLogs {
    private final ChosenBackup backup;
    private final TopicRestoreRequest request;

    /** By topic and partition. Only the constructor changes it. */
    private final Map<String, Map<Integer, CommittedRecords>> logs = new HashMap<>();

    private final List<LostRange> lost;
    private final SplitTransactions split = new SplitTransactions();

    /** Reads the indexes, without those that are to be skipped. */
    StoredLogs(
            BackupStore store,
            ChosenBackup backup,
            TopicRestoreRequest request,
            Set<TopicPartition> ofGroups,
            BackupCheck.Result skipped)
            throws IOException {
        this.lost = skipped.lost().stream()
                .filter(range -> request.topics().contains(range.topic())
                        || ofGroups.contains(new TopicPartition(range.topic(), range.partition())))
                .toList();
        this.backup = backup;
        this.request = request;
        Map<String, String> names = new HashMap<>();
        backup.catalog().topics().forEach(topic -> names.put(topic.id(), topic.name()));
        for (Extent index : backup.manifest().indexes()) {
            if (skipped.lostIndexes().contains(index.object())) {
                continue;
            }
            store.readIndex(index, log -> {
                String topic = names.getOrDefault(log.topicId(), "");
                boolean isOfGroups = ofGroups.contains(new TopicPartition(topic, log.partition()));
                if (isOfGroups || request.topics().contains(topic)) {
                    logs.computeIfAbsent(topic, unused -> new TreeMap<>())
                            .put(
                                    log.partition(),
                                    new CommittedRecords(
                                            log,
                                            lostIn(topic, log.partition()),
                                            isOfGroups ? Long.MAX_VALUE : request.untilMs()));
                }
            });
        }
    }

    /** Reads all of a topic. Fails if a piece is corrupt, unless the user accepts the loss. */
    void check(String topic, RestoreWorkers workers) throws IOException, InterruptedException {
        String all = Phrases.size(sizeBytes(topic));
        workers.forEach(
                logsOf(topic),
                size -> topic + ": " + size + " of " + all + " checked",
                (records, worker) -> records.check(worker.store(), split));
    }

    /** Reads all topics of the request. A transaction then comes back in all of their partitions, or in none. */
    void checkTopics(RestoreWorkers workers) throws IOException, InterruptedException {
        List<CommittedRecords> all = new ArrayList<>();
        for (String topic : request.topics()) {
            check(topic, workers);
            all.addAll(logsOf(topic));
        }
        Set<TransactionPart> parts =
                split.among(all.stream().flatMap(CommittedRecords::lateParts).toList());
        all.forEach(records -> records.join(parts));
    }

    /** A partition that no index has is empty: it was created during the cut, or its index is lost. */
    CommittedRecords of(TopicPartition partition) {
        CommittedRecords found = logs.getOrDefault(partition.topic(), Map.of()).get(partition.partition());
        return found != null
                ? found
                : new CommittedRecords(new LogIndex.Log("", partition.partition(), 0, 0, 0, List.of()), List.of(), 0);
    }

    long producerIdOf(TopicPartition partition, boolean keepsOffsets) {
        CommittedRecords records = of(partition);
        return RestoreProducer.idOf(
                backup.manifest().id(),
                records.log().topicId(),
                request.untilMs(),
                records.lost(),
                records.joined(),
                keepsOffsets);
    }

    long sizeBytes(String topic) {
        return logsOf(topic).stream()
                .mapToLong(records -> records.log().sizeBytes())
                .sum();
    }

    /** After {@link #check}. */
    int largestRecordBytes(String topic) {
        return logsOf(topic).stream()
                .mapToInt(CommittedRecords::largestRecordBytes)
                .max()
                .orElse(0);
    }

    /** How many records come back. After {@link #check}. */
    long count(String topic) {
        return logsOf(topic).stream().mapToLong(CommittedRecords::count).sum();
    }

    List<LostRange> lost() {
        return lost;
    }

    private List<LostRange> lostIn(String topic, int partition) {
        return lost.stream()
                .filter(range -> range.topic().equals(topic) && range.partition() == partition)
                .toList();
    }

    private Collection<CommittedRecords> logsOf(String topic) {
        return logs.getOrDefault(topic, Map.of()).values();
    }
}
