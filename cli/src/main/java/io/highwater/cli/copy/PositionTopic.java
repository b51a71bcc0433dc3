package io.highwater.cli.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.cli.client.InternalTopics;
import io.highwater.cli.transfer.BatchReader;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.RawRecord;
import io.highwater.cli.transfer.TargetRules;
import io.highwater.cli.transfer.TargetTopic;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * What a {@code redrive} has written, or a {@code copy} of 0.10, as entries in a compacted topic of the cluster that it writes to.
 * An entry has named lists of numbers, one on each line; later releases must
 * read them. For one thread.
 */
final class PositionTopic {
    static final String NAME = InternalTopics.POSITIONS;

    private static final int MAX_REPLICAS = 3;

    /** Each run reads the whole topic, and compaction leaves the newest segment alone. */
    private static final int SEGMENT_BYTES = 4 << 20;

    private static final TargetRules RULES = TargetRules.taking(SEGMENT_BYTES);

    private final Leaders leaders;
    private final RecordSender sender;
    private final String job;
    private final boolean isAllowed;
    private @Nullable TopicIdPartition partition;

    /** All entries before this offset are known. */
    private long end;

    private long writtenAtMs;

    /**
     * @param job begins the keys of the job's entries, and those of no other job
     * @param isAllowed if not, it has no entries and keeps none
     */
    PositionTopic(Leaders leaders, String job, boolean isAllowed) {
        this(job + " #", leaders, isAllowed);
    }

    private PositionTopic(String prefix, Leaders leaders, boolean isAllowed) {
        this.isAllowed = isAllowed;
        this.leaders = leaders;
        this.sender = new RecordSender(leaders, unused -> RULES);
        this.job = prefix;
    }

    /** Why this login cannot keep a position; empty if it can. */
    static Optional<String> refusal(Leaders leaders) throws IOException, InterruptedException {
        List<String> missing =
                leaders.missingRights(NAME, AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE_CONFIGS);
        if (missing.isEmpty() && leaders.cluster().topic(NAME).find().isEmpty()) {
            try {
                var unused = leaders.cluster().possibleReplicas(NAME, 1, MAX_REPLICAS);
            } catch (IOException e) {
                if (!(e.getCause() instanceof AuthorizationException)) {
                    throw e;
                }
                missing = List.of("Create");
            }
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("this login lacks " + Phrases.list(missing) + " on " + NAME);
    }

    /** It asks for no right on a topic that does not exist, because {@code why} reports each refusal. */
    static boolean mayRead(Leaders leaders) throws IOException, InterruptedException {
        return leaders.cluster().lists(NAME) && leaders.may(NAME, AclOperation.READ, AclOperation.DESCRIBE_CONFIGS);
    }

    /** Whether a job has an entry, with whatever options. False if this login may not know. */
    static boolean hasJob(Leaders leaders, String job) throws IOException, InterruptedException {
        return !new PositionTopic(job + " ", leaders, mayRead(leaders)).read().isEmpty();
    }

    /** The entries by their names. Creates nothing. */
    Map<String, Map<String, List<Long>>> read() throws IOException, InterruptedException {
        Optional<TopicDescription> found =
                isAllowed ? leaders.cluster().topic(NAME).find() : Optional.empty();
        if (found.isEmpty()) {
            return Map.of();
        }
        Config settings = leaders.settings(NAME).orElse(TargetRules.ASSUMED);
        if (!settings.get(TopicConfig.CLEANUP_POLICY_CONFIG).value().equals(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            throw new IOException(NAME + " would forget what was written: set its cleanup.policy to compact");
        }
        partition = ClusterAccess.partitionsOf(found.get()).get(0);
        return readUpTo(
                partition, leaders.cluster().bounds(List.of(partition)).get(0).highWatermark());
    }

    /** When the newest entry of {@link #read} was written. */
    long writtenAtMs() {
        return writtenAtMs;
    }

    /** After {@link #read}. An empty entry is deleted. Fails if another run has written an entry of the job since. */
    void put(String name, Map<String, List<Long>> entry) throws IOException, InterruptedException {
        if (!isAllowed) {
            return;
        }
        TopicIdPartition target = partition == null ? create() : partition;
        partition = target;
        StringBuilder text = new StringBuilder();
        entry.forEach((field, numbers) -> {
            text.append(field);
            numbers.forEach(number -> text.append(' ').append(number));
            text.append('\n');
        });
        long offset = sender.send(
                target,
                RawRecord.of(
                        0,
                        Clock.SYSTEM.wallMs(),
                        CompressionType.NONE,
                        UTF_8.encode(job + name),
                        entry.isEmpty() ? null : UTF_8.encode(text.toString())));
        if (!readUpTo(target, offset).isEmpty()) {
            throw new IOException(
                    "another run of this command has written meanwhile. When none is running, run it again");
        }
        end++;
    }

    private TopicIdPartition create() throws IOException, InterruptedException {
        TargetTopic topic = leaders.cluster().topic(NAME);
        Map<String, String> settings = Map.of(
                TopicConfig.CLEANUP_POLICY_CONFIG,
                TopicConfig.CLEANUP_POLICY_COMPACT,
                TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG,
                TimestampType.LOG_APPEND_TIME.name,
                TopicConfig.SEGMENT_BYTES_CONFIG,
                Integer.toString(SEGMENT_BYTES),
                TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
                Integer.toString(SEGMENT_BYTES));
        topic.create(1, leaders.cluster().possibleReplicas(NAME, 1, MAX_REPLICAS), settings, false);
        return ClusterAccess.partitionsOf(topic.await(1)).get(0);
    }

    private Map<String, Map<String, List<Long>>> readUpTo(TopicIdPartition source, long offset)
            throws IOException, InterruptedException {
        Map<String, ByteBuffer> values = new TreeMap<>();
        new BatchReader(leaders).forEach(source, end, offset, IsolationLevel.READ_UNCOMMITTED, (record, producer) -> {
            ByteBuffer key = record.key();
            String text = key == null ? "" : Utils.utf8(key);
            if (text.startsWith(job)) {
                writtenAtMs = record.timestamp();
                values.compute(
                        text.substring(job.length()),
                        (name, former) -> record.detached().value());
            }
        });
        end = offset;
        Map<String, Map<String, List<Long>>> entries = new TreeMap<>();
        for (var each : values.entrySet()) {
            try {
                entries.put(each.getKey(), parse(Utils.utf8(each.getValue())));
            } catch (NumberFormatException e) {
                throw new IOException(
                        NAME + " has a foreign value for the key " + Phrases.quoted(job + each.getKey()), e);
            }
        }
        return entries;
    }

    private static Map<String, List<Long>> parse(String text) {
        Map<String, List<Long>> entry = new TreeMap<>();
        text.lines()
                .map(line -> line.split(" ", -1))
                .forEach(words -> entry.put(
                        words[0], Stream.of(words).skip(1).map(Long::valueOf).toList()));
        return entry;
    }
}
