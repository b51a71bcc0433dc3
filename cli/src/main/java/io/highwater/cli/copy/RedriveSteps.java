package io.highwater.cli.copy;

import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.records.TimestampRule;
import io.highwater.cli.transfer.BatchReader;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.RawRecord;
import io.highwater.cli.transfer.Step;
import io.highwater.cli.transfer.TargetRules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/** Collects originals into steps, holds back those that would do harm or be refused, and writes the others. */
final class RedriveSteps {
    /** Bounds an entry of the {@link PositionTopic}, also if each record is in another partition. */
    private static final int MAX_RECORDS = 10_000;

    private final Leaders leaders;
    private final BatchReader reader;
    private final RecordSender sender;
    private final SentOriginals sent;
    private final RedriveReport report;
    private final boolean isForced;
    private final boolean isDryRun;
    private final Map<String, TargetRules> rules = new HashMap<>();
    private final Set<String> notes = new HashSet<>();

    private final NavigableMap<Place, RawRecord> records = new TreeMap<>();
    private final Map<TopicIdPartition, NewerValues> followed = new HashMap<>();
    private NavigableSet<Place> expected = new TreeSet<>();
    private long bytes;
    private boolean hasCopies;
    private SentOriginals.@Nullable Interrupted earlier;

    private interface Condition {
        boolean holds(NewerValues values, Place original, RawRecord record);
    }

    RedriveSteps(Leaders leaders, SentOriginals sent, RedriveReport report, boolean isForced, boolean isDryRun) {
        this.leaders = leaders;
        this.reader = new BatchReader(leaders);
        this.sender = new RecordSender(leaders, this::rulesOf);
        this.sent = sent;
        this.report = report;
        this.isForced = isForced;
        this.isDryRun = isDryRun;
    }

    /** Fails if this login could not write the topic. Comes before its records. */
    void prepare(String topic) throws IOException, InterruptedException {
        if (!rules.containsKey(topic)) {
            leaders.checkRights("redrive into", topic, AclOperation.READ, AclOperation.WRITE);
            Optional<Config> settings = leaders.settings(topic);
            if (settings.isEmpty() && !isForced) {
                throw new IOException(
                        "this login lacks DescribeConfigs on " + topic
                                + ", where compaction might replace newer values with the originals. Add that right, or --force");
            }
            rules.put(topic, TargetRules.of(settings.orElse(TargetRules.ASSUMED)));
        }
    }

    /** The next step repeats this one. */
    void repeat(SentOriginals.@Nullable Interrupted step) {
        earlier = step;
    }

    /** The next steps have these originals, so that a compacted partition is read once for all of them. */
    void expect(NavigableSet<Place> originals) {
        expected = originals;
        followed.clear();
        hasCopies = false;
    }

    /** The next steps have copies from letters, all with the same timestamp. */
    void expectCopies() {
        hasCopies = true;
    }

    void add(Place original, RawRecord record) throws IOException, InterruptedException {
        TargetRules topic = rulesOf(original.partition());
        TimestampRule timestamps = topic.timestamps();
        boolean isTooLarge = record.codec() == CompressionType.NONE
                && topic.compression().matches("producer|uncompressed")
                && record.aloneBytes() > topic.maxBatchBytes();
        if (isTooLarge
                || (record.timestamp() >= 0 && timestamps.refuses(record.timestamp()))
                || (topic.isCompacted() && record.key() == null)) {
            report.onUnsent(original, Unsent.REFUSED);
            return;
        }
        if (timestamps.isReplaced()) {
            note(original.topic() + " gives the records new timestamps, because it has LogAppendTime.");
        } else if (timestamps.expires(record.timestamp())) {
            note(original.topic() + " may soon delete records whose timestamps are older than its retention.ms.");
        }
        records.put(original, record);
        bytes += record.sizeBytes();
        if (bytes >= Step.MAX_BYTES || records.size() >= MAX_RECORDS) {
            flush();
        }
    }

    void flush() throws IOException, InterruptedException {
        Map<TopicIdPartition, NewerValues> compacted = isForced ? Map.of() : followCompacted();
        remove(compacted, NewerValues::isOutdated).forEach(original -> report.onUnsent(original, Unsent.OUTDATED));
        if (!records.isEmpty() && !isDryRun) {
            sent.write(sender, records, hasCopies, earlier);
            earlier = null;
        }
        report.sent += records.size();
        remove(compacted, NewerValues::hasReplaced).forEach(report::onReplacedNewer);
        records.clear();
        bytes = 0;
    }

    /** After the last step. */
    void confirm() throws IOException, InterruptedException {
        sender.confirm();
    }

    /** The first reading can take long, so the callers read on from there. */
    private Map<TopicIdPartition, NewerValues> followCompacted() throws IOException, InterruptedException {
        Set<Long> own = earlier == null
                ? Set.of(sender.producerId)
                : Set.of(sender.producerId, earlier.intent().producerId());
        Map<TopicIdPartition, NewerValues> compacted = new HashMap<>();
        for (Place first : records.keySet()) {
            TopicIdPartition partition = first.partition();
            if (rulesOf(partition).isCompacted() && !compacted.containsKey(partition)) {
                Place end = new Place(partition, Long.MAX_VALUE);
                NewerValues values = followed.computeIfAbsent(
                        partition, unused -> new NewerValues(leaders, reader, expected.subSet(first, end), own));
                values.catchUp();
                NavigableMap<Place, RawRecord> originals = records.subMap(first, true, end, false);
                if (!originals.keySet().stream().allMatch(values::hasFound)) { // copies, or compacted meanwhile
                    values = new NewerValues(leaders, reader, originals.navigableKeySet(), own);
                    originals.forEach(values::watch);
                    values.catchUp();
                }
                compacted.put(partition, values);
            }
        }
        return compacted;
    }

    /** Takes those records of compacted partitions from the step that are so now. */
    private List<Place> remove(Map<TopicIdPartition, NewerValues> compacted, Condition condition)
            throws IOException, InterruptedException {
        for (NewerValues values : compacted.values()) {
            values.catchUp();
        }
        List<Place> found = new ArrayList<>();
        records.forEach((original, record) -> {
            NewerValues values = compacted.get(original.partition());
            if (values != null && condition.holds(values, original, record)) {
                found.add(original);
            }
        });
        found.forEach(records::remove);
        return found;
    }

    private TargetRules rulesOf(TopicIdPartition partition) {
        return Objects.requireNonNull(rules.get(partition.topic()));
    }

    private void note(String sentence) {
        if (notes.add(sentence)) {
            console().note(sentence);
        }
    }

    private BackupConsole console() {
        return leaders.console();
    }
}
