package io.highwater.cli.copy;

import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.transfer.BatchReader;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.LogBounds;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Finds the letters whose originals are still to be sent. It reads up to the end that the topic has at first, before
 * anything is sent, so a record that fails again waits for the next run.
 */
final class DeadLetterScan {
    /** They are kept in memory, at about 300 bytes each. */
    private static final int MAX_LETTERS = 500_000;

    private final ClusterAccess cluster;
    private final RedriveRequest request;
    private final SentOriginals sent;
    private final RedriveReport report;
    private final BackupConsole console;
    private final Set<Place> interrupted = new HashSet<>();
    private final Map<String, Optional<TopicDescription>> topics = new HashMap<>();
    private final NavigableMap<Place, DeadLetter> letters = new TreeMap<>();

    DeadLetterScan(ClusterAccess cluster, RedriveRequest request, SentOriginals sent, RedriveReport report) {
        this.cluster = cluster;
        this.request = request;
        this.sent = sent;
        this.report = report;
        this.console = cluster.retries().console();
        sent.interrupted().stream()
                .flatMap(step -> step.originals().stream())
                .forEach(original -> interrupted.add(original.inTopic(Uuid.ZERO_UUID)));
    }

    /** One letter for each place of an original. */
    NavigableMap<Place, DeadLetter> read(BatchReader reader, TopicDescription topic)
            throws IOException, InterruptedException {
        for (LogBounds log : cluster.settledBounds(ClusterAccess.partitionsOf(topic))) {
            TopicIdPartition partition = log.partition();
            report.shortfalls.onEnd(partition.topicPartition(), log.stable(), log.highWatermark());
            reader.forEach(partition, log.start(), log.stable(), IsolationLevel.READ_COMMITTED, (record, producer) -> {
                onRecord(DeadLetter.of(partition, record));
                console.progress("Reading " + topic.name() + "; letters so far: " + letters.size());
            });
        }
        return letters;
    }

    Optional<TopicDescription> find(String topic) throws IOException, InterruptedException {
        Optional<TopicDescription> found = topics.get(topic);
        if (!topics.containsKey(topic)) {
            found = cluster.topic(topic).find();
            topics.put(topic, found);
        }
        return Objects.requireNonNull(found);
    }

    private void onRecord(@Nullable DeadLetter read) throws IOException, InterruptedException {
        if (read == null) {
            report.foreign++;
            return;
        }
        report.letters++;
        // An interrupted step is repeated as a whole, although a time such as "1 hour ago" has moved since.
        boolean isInTime = request.times().covers(read.timestamp())
                || interrupted.contains(read.original().inTopic(Uuid.ZERO_UUID));
        if (!request.wants(read) || !isInTime) {
            report.filtered++;
            return;
        }
        DeadLetter letter = read.assuming(
                find(read.original().topic()).map(TopicDescription::topicId).orElse(Uuid.ZERO_UUID));
        if (sent.contains(letter.original()) && !request.isAgain()) {
            report.sentBefore++;
            return;
        }
        report.repeated += letters.containsKey(letter.original()) ? 1 : 0;
        letters.merge(letter.original(), letter, DeadLetter::or);
        if (letters.size() > MAX_LETTERS) {
            throw new IOException("a run takes at most " + MAX_LETTERS
                    + " dead letters: choose some with --from, --until, --group or --topic");
        }
    }
}
