package io.highwater.broker.cli.copy;

import io.highwater.broker.cli.backup.BackupConsole;
import io.highwater.broker.cli.records.TimestampRule;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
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
    private final StepWriter writer;
    private final SentOriginals sent;
    private final RedriveReport report;
    private final boolean isForced;
    private final boolean isDryRun;
    private final Map<String, TargetRules> rules = new HashMap<>();
    private final Set<String> notes = new HashSet<>();

    private final SortedMap<Place, RawRecord> records = new TreeMap<>();
    private long bytes;
    private SentOriginals.@Nullable Interrupted earlier;

    RedriveSteps(Leaders leaders, SentOriginals sent, RedriveReport report, boolean isForced, boolean isDryRun) {
        this.leaders = leaders;
        this.reader = new BatchReader(leaders);
        this.writer = new StepWriter(leaders);
        this.sent = sent;
        this.report = report;
        this.isForced = isForced;
        this.isDryRun = isDryRun;
    }

    /** Fails if this login could not write the topic. Comes before its records. */
    void prepare(String topic) throws IOException, InterruptedException {
        if (!rules.containsKey(topic)) {
            leaders.cluster
                    .topic(topic)
                    .checkRights("redrive into", List.of(AclOperation.READ, AclOperation.WRITE), leaders.brokers);
            rules.put(topic, TargetRules.of(leaders.cluster.settings(topic)));
        }
    }

    /** The next step repeats this one. */
    void repeat(SentOriginals.@Nullable Interrupted step) {
        earlier = step;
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
        if (!isForced) {
            for (TopicIdPartition each :
                    records.keySet().stream().map(Place::partition).distinct().toList()) {
                if (rulesOf(each).isCompacted()) {
                    holdBackOutdated(each);
                }
            }
        }
        Map<TopicIdPartition, PartitionBatches> packed = new HashMap<>();
        for (var each : records.entrySet()) {
            packed.computeIfAbsent(
                            each.getKey().partition(),
                            partition -> new PartitionBatches(rulesOf(partition), Step.MAX_BYTES))
                    .add(each.getValue());
        }
        if (!records.isEmpty() && !isDryRun) {
            sent.write(writer, Step.of(packed), records.keySet(), earlier);
            earlier = null;
        }
        report.sent += records.size();
        records.clear();
        bytes = 0;
    }

    /** Reads the partition to its present end, as late as possible. A record of an open transaction counts as newer. */
    private void holdBackOutdated(TopicIdPartition partition) throws IOException, InterruptedException {
        var own = records.subMap(new Place(partition, 0), new Place(partition, Long.MAX_VALUE));
        Map<ByteBuffer, Long> newest = new HashMap<>();
        own.forEach((place, record) -> newest.put(record.key(), place.offset()));
        // The interrupted step may have written these very records.
        Long ownProducer = earlier == null ? null : earlier.intent().producerId();
        BatchReader.RecordVisitor visitor = (record, producerId) -> {
            if (ownProducer == null || ownProducer != producerId) {
                newest.computeIfPresent(record.key(), (key, offset) -> Math.max(offset, record.offset()));
            }
            console().progress("Looking for newer values in " + partition.topicPartition());
        };
        long next = own.firstKey().offset();
        // The first pass can take long, so a second one reads what has come meanwhile.
        for (int pass = 1; pass <= 2; pass++) {
            LogBounds log = leaders.cluster.bounds(List.of(partition)).get(0);
            reader.forEach(partition, next, log.stable(), IsolationLevel.READ_COMMITTED, visitor);
            next = log.stable();
            if (pass == 2) {
                reader.forEach(partition, next, log.highWatermark(), IsolationLevel.READ_UNCOMMITTED, visitor);
            }
        }
        for (Place place : List.copyOf(own.keySet())) {
            if (newest.getOrDefault(Objects.requireNonNull(own.get(place)).key(), 0L) > place.offset()) {
                own.remove(place);
                report.onUnsent(place, Unsent.OUTDATED);
            }
        }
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
        return leaders.cluster.retries().console();
    }
}
