package io.highwater.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.client.Shortfalls;
import io.highwater.text.Phrases;
import java.io.BufferedOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** One run of {@code highwater consume}. It joins no group, so that it cannot take partitions from an application. */
public final class LineConsumer {
    /** From each broker. Kafka's 50 MiB would not fit a small heap. */
    private static final int MAX_FETCH_BYTES = 4 << 20;

    /** So soon it sees new partitions. */
    private static final int METADATA_AGE_MS = 5_000;

    private final ChosenTopic topic;
    private final LineFormat format;
    private final ReadRange range;
    private final @Nullable LineDecoder decoder;
    private final Shell shell;
    private final PrintStream out;
    private final Shortfalls shortfalls = new Shortfalls();
    private long printed;
    private long bytes;
    private boolean hasNotedLoss;
    private boolean mayAdviseRegistry;
    private volatile boolean isInterrupted;

    public LineConsumer(
            ChosenTopic topic, LineFormat format, ReadRange range, @Nullable LineDecoder decoder, Shell shell) {
        this.decoder = decoder;
        this.topic = topic;
        this.format = format;
        this.range = range;
        // Lines of JSON that leave the terminal are a copy, which needs no decoding.
        mayAdviseRegistry = decoder == null && (format.isJson() ? shell.printsToTerminal() : shell.notesToTerminal());
        this.shell = shell;
        this.out = shell.printsToTerminal()
                ? shell.out()
                : new PrintStream(new BufferedOutputStream(shell.out(), 64 << 10), false, UTF_8);
    }

    /** Returns the exit code. */
    public int run() throws InterruptedException {
        KafkaConsumer<byte[], byte[]> consumer = null;
        Admin admin = null;
        // The reader of a pipe may print to the same terminal.
        try (Progress progress = new Progress(
                shell.err(), shell.notesToTerminal() && !shell.printsToTerminal() && !shell.printsToPipe())) {
            consumer = new KafkaConsumer<>(settings(), new ByteArrayDeserializer(), new ByteArrayDeserializer());
            List<PartitionInfo> found = consumer.partitionsFor(topic.name());
            List<TopicPartition> partitions = topic.among(found);
            admin = topic.cluster().admin();
            TopicCursor cursor = new TopicCursor(consumer, admin, topic, range, shell, shortfalls);
            cursor.partitionCount = found.size();
            refuseActiveGroup(admin);
            cursor.begin(highWatermarks(admin, partitions));
            if (range.group() != null && !range.continuesGroup()) {
                // Otherwise the partitions without a new record would stay behind.
                consumer.commitSync();
                shell.note("the group " + range.group() + " now begins there");
            }
            shell.onSignal().accept(() -> isInterrupted = true);
            printAll(cursor, progress);
            cursor.checkpoint();
            if (shell.out().checkError() && !shell.printsToPipe()) { // a pipe ends as after "| head"
                throw new StartRefusedException("cannot write to standard output: it is closed, or its disk is full");
            }
            return exitCode(cursor);
        } catch (KafkaException | ExecutionException e) {
            throw topic.failure(e, "Read");
        } finally {
            if (consumer != null) {
                consumer.close(CloseOptions.timeout(Duration.ZERO)); // it would wait for its last fetch
            }
            if (admin != null) {
                admin.close(Duration.ZERO);
            }
        }
    }

    private int exitCode(TopicCursor cursor) {
        if (range.follows()) {
            return 0;
        }
        if (isInterrupted) {
            return Shell.INTERRUPTED;
        }
        if (shell.out().checkError() || PipeWatch.hasNoReader()) {
            return 0; // the reader has all that it wants
        }
        if (printed < range.maxRecords()) {
            cursor.onEnd();
        }
        if (decoder != null) {
            decoder.shortfall().ifPresent(shortfalls::add);
        }
        return shortfalls.exitCode();
    }

    private Map<String, Object> settings() {
        Map<String, Object> settings = topic.cluster().settings();
        for (String name : List.of(
                ConsumerConfig.GROUP_ID_CONFIG,
                ConsumerConfig.GROUP_INSTANCE_ID_CONFIG,
                ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG)) {
            if (settings.remove(name) != null) {
                shell.note(name + " is ignored: only --group, --from and --offset count");
            }
        }
        if (range.group() != null) {
            settings.put(ConsumerConfig.GROUP_ID_CONFIG, range.group());
        }
        settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        settings.putIfAbsent(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        settings.putIfAbsent(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        settings.putIfAbsent(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, MAX_FETCH_BYTES);
        if (range.last() != null) { // it seeks back, and must first wait for the fetch at the end
            settings.putIfAbsent(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 100);
        }
        settings.putIfAbsent(ConsumerConfig.METADATA_MAX_AGE_CONFIG, METADATA_AGE_MS);
        return settings;
    }

    /** Its coordinator would refuse the first commit, but only after records were printed. */
    private void refuseActiveGroup(Admin admin) throws ExecutionException, InterruptedException {
        String group = range.group();
        try {
            if (group != null
                    && admin.describeConsumerGroups(List.of(group)).all().get().values().stream()
                            .anyMatch(each -> !each.members().isEmpty())) {
                throw new StartRefusedException(
                        "the group " + Phrases.printable(group) + " has members: stop them, or read without --group");
            }
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof GroupIdNotFoundException)) {
                throw e;
            }
        }
    }

    private static Map<TopicPartition, Long> highWatermarks(Admin admin, List<TopicPartition> partitions)
            throws ExecutionException, InterruptedException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        admin.listOffsets(partitions.stream().collect(Collectors.toMap(each -> each, each -> OffsetSpec.latest())))
                .all()
                .get()
                .forEach((partition, found) -> offsets.put(partition, found.offset()));
        return offsets;
    }

    private void printAll(TopicCursor cursor, Progress progress) {
        while (!isInterrupted && printed < range.maxRecords() && cursor.pauseEnded()) {
            ConsumerRecords<byte[], byte[]> records = cursor.poll();
            Map<TopicPartition, OffsetAndMetadata> done = new HashMap<>();
            records.nextOffsets()
                    .forEach((partition, next) ->
                            done.put(partition, print(partition, records.records(partition), next, cursor)));
            out.flush();
            if (shell.out().checkError() || (records.isEmpty() && PipeWatch.hasNoReader())) {
                return;
            }
            cursor.printed.putAll(done);
            progress.show(printed, bytes);
        }
    }

    /** Prints those below the end, and returns where to go on. The leader epoch lets the next reader notice a truncation. */
    private OffsetAndMetadata print(
            TopicPartition partition,
            List<ConsumerRecord<byte[], byte[]>> records,
            OffsetAndMetadata next,
            TopicCursor cursor) {
        long endOffset = cursor.endOf(partition);
        for (ConsumerRecord<byte[], byte[]> record : records) {
            if (record.offset() >= endOffset || printed == range.maxRecords()) {
                return new OffsetAndMetadata(Math.min(record.offset(), endOffset), record.leaderEpoch(), "");
            }
            if (!range.covers(record.timestamp())) {
                if (range.group() == null) {
                    continue;
                }
                shell.note("the group stays at offset " + record.offset() + " of " + partition
                        + ", the first record after --until");
                cursor.endAt(partition, record.offset());
                return new OffsetAndMetadata(record.offset(), record.leaderEpoch(), "");
            }
            if (mayAdviseRegistry && LineDecoder.seemsToHaveSchema(record)) {
                mayAdviseRegistry = false;
                shell.note("offset " + record.offset() + " of " + partition
                        + " seems to have a schema; --schema-registry URL decodes it");
            }
            var decoded = decoder == null ? LineDecoder.Parts.NONE : decoder.decode(record, format.hasKeys());
            ConsumerRecord<byte[], byte[]> shown = format.isJson() ? record : decoded.replaceIn(record);
            String loss = hasNotedLoss || decoded.hasFailure() ? null : format.lossOf(shown, shell.printsToTerminal());
            if (loss != null) {
                hasNotedLoss = true;
                shell.note("offset " + record.offset() + " of " + record.topic() + "-" + record.partition() + " " + loss
                        + "; --json keeps this and all other records as they are");
            }
            format.print(shown, cursor.partitionCount, decoded, out, shell.printsToTerminal());
            printed++;
            bytes += Math.max(0L, record.serializedKeySize()) + Math.max(0, record.serializedValueSize());
        }
        return new OffsetAndMetadata(Math.min(next.offset(), endOffset), next.leaderEpoch(), "");
    }
}
