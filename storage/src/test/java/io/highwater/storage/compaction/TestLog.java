package io.highwater.storage.compaction;

import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.log.AppendResult;
import io.highwater.storage.log.BackgroundTasks;
import io.highwater.storage.log.LogCompaction;
import io.highwater.storage.log.LogOpenOptions;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.log.Rolls;
import io.highwater.storage.log.TestLogSettings;
import io.highwater.storage.log.ValidatedRecords;
import io.highwater.storage.producer.LastBatch;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.OpenSegments;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import io.highwater.storage.validation.BatchValidator;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** A compacted log for tests, all of it committed. Its background tasks are run at once. */
final class TestLog implements CleanableLog, BackgroundTasks {
    static final TopicPartition PARTITION = new TopicPartition("prices", 0);
    static final long NOW = 1_700_000_000_000L;

    /** Its transactions need no verification. */
    static final AppendOrigin CLIENT = AppendOrigin.client(VerificationGuards.ANY);

    private static final long DAY_MS = 86_400_000;
    static final CleanerSettings PLENTY = new CleanerSettings(1 << 20, 0.9, 1 << 16, Long.MAX_VALUE);

    final Map<String, String> config = new HashMap<>(Map.of(
            "cleanup.policy", "compact",
            "internal.segment.bytes", "1000000",
            "segment.index.bytes", "4096",
            "index.interval.bytes", "100",
            "message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE)));
    final OpenSegments openSegments = new OpenSegments(1);
    private final Path directory;
    private final BatchValidator validator = new BatchValidator();
    private PartitionLog log;

    /** As the next open finds it in the checkpoint. */
    long recoveryPoint;

    long firstDirtyOffset;

    /** Runs whenever files have been renamed for their deletion. */
    Task onDeletion = () -> {};

    /** Opens it, with some settings of the topic by name and value. */
    TestLog(Path directory, String... settings) throws IOException {
        this.directory = directory;
        for (int i = 0; i < settings.length; i += 2) {
            config.put(settings[i], settings[i + 1]);
        }
        this.log = open(true);
    }

    private PartitionLog open(boolean clean) throws IOException {
        PartitionLog opened = PartitionLog.open(
                new LogOpenOptions(
                        directory,
                        PARTITION,
                        TestLogSettings.of(config),
                        0,
                        recoveryPoint,
                        firstDirtyOffset,
                        0,
                        Integer.MAX_VALUE,
                        clean,
                        24 * DAY_MS,
                        openSegments,
                        LogOpenOptions.RecoveryProgress.NONE,
                        LogOpenOptions.Aside.NONE),
                this,
                NOW);
        opened.onHighWatermark(opened.logEndOffset());
        return opened;
    }

    PartitionLog log() {
        return log;
    }

    void reopen() throws IOException {
        log = open(true);
    }

    void close() throws IOException {
        log.close();
    }

    /** As a killed process leaves it. */
    void reopenAfterCrash() throws IOException {
        log.abandon();
        log = open(false);
    }

    /** Puts records into one batch: key, value, key, value; the value null for a tombstone. */
    void put(@Nullable String... keysAndValues) {
        put(NOW, keysAndValues);
    }

    void put(long timestampMs, @Nullable String... keysAndValues) {
        append(MemoryRecords.withRecords(Compression.NONE, records(timestampMs, keysAndValues)), CLIENT, timestampMs);
    }

    void append(MemoryRecords records, AppendOrigin origin, long nowMs) {
        AppendResult result = log.append(validated(records, origin, nowMs), origin, 0, nowMs);
        if (result.error() != Errors.NONE) {
            throw new IllegalStateException("refused: " + result);
        }
        log.onHighWatermark(log.logEndOffset());
    }

    ValidatedRecords validated(MemoryRecords records, AppendOrigin origin, long nowMs) {
        return validator.validate(records, log.settings(), origin, nowMs, ValidationBudget.unbounded());
    }

    void putInTransaction(long producerId, int sequence, @Nullable String... keysAndValues) {
        append(
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producerId, (short) 0, sequence, records(NOW, keysAndValues)),
                CLIENT,
                NOW);
    }

    void end(long producerId, ControlRecordType how) {
        append(marker(NOW, producerId, (short) 0, how), AppendOrigin.COORDINATOR, NOW);
    }

    static MemoryRecords marker(long timestampMs, long producerId, short epoch, ControlRecordType how) {
        return MemoryRecords.withEndTransactionMarker(
                0, timestampMs, 0, producerId, epoch, new EndTransactionMarker(how, 0));
    }

    static SimpleRecord[] records(long timestampMs, @Nullable String... keysAndValues) {
        SimpleRecord[] records = new SimpleRecord[keysAndValues.length / 2];
        for (int i = 0; i < records.length; i++) {
            String value = keysAndValues[2 * i + 1];
            records[i] = new SimpleRecord(timestampMs, bytes(keysAndValues[2 * i]), bytes(value));
        }
        return records;
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    /** Begins a new segment, so that the cleaner may have what is there. */
    void roll() throws IOException {
        Rolls.roll(log, NOW);
    }

    DirtyRange range(long startOffset, long nowMs) throws IOException {
        try (LogCompaction compaction = Objects.requireNonNull(log.compaction())) {
            return DirtyRange.of(
                    compaction.segments(),
                    startOffset,
                    log.lastStableOffset(log.logEndOffset()),
                    log.settings().compaction(),
                    nowMs);
        }
    }

    CleaningResult clean(long startOffset, long nowMs) throws IOException, CleaningAbortedException {
        return clean(PLENTY, range(startOffset, nowMs), CleaningPace.FREE, nowMs);
    }

    CleaningResult clean(CleanerSettings settings, DirtyRange range, CleaningPace pace, long nowMs)
            throws IOException, CleaningAbortedException {
        try (LogCompaction compaction = Objects.requireNonNull(log.compaction())) {
            return Cleaner.clean(settings, this, compaction, range, pace, nowMs);
        }
    }

    void set(String name, String value) {
        config.put(name, value);
        log.updateSettings(TestLogSettings.of(config));
    }

    /** All records, markers too, as "offset key=value". */
    List<String> contents() throws IOException {
        List<String> found = new ArrayList<>();
        for (long next = log.logStartOffset(); next < log.logEndOffset(); ) {
            LogSlice slice = log.read(next, 1 << 20, log.logEndOffset(), true);
            if (slice == null || slice.isEmpty()) {
                return found;
            }
            ByteBuffer copy =
                    ByteBuffer.allocate(slice.sizeBytes()).put(slice.view()).flip();
            slice.release();
            for (RecordBatch batch : MemoryRecords.readableRecords(copy).batches()) {
                for (Record record : batch) {
                    found.add(record.offset() + " "
                            + (batch.isControlBatch()
                                    ? ControlRecordType.parse(record.key()).toString()
                                    : text(record.key()) + "=" + text(record.value())));
                }
                next = batch.nextOffset();
            }
        }
        return found;
    }

    /** The newest value of each key; none for those whose newest record is a tombstone. */
    Map<String, String> values() throws IOException {
        Map<String, String> values = new TreeMap<>();
        for (String each : contents()) {
            String[] parts = each.substring(each.indexOf(' ') + 1).split("=", 2);
            if (parts.length == 2 && !parts[1].equals("null")) {
                values.put(parts[0], parts[1]);
            } else {
                values.remove(parts[0]);
            }
        }
        return values;
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null ? "null" : StandardCharsets.UTF_8.decode(bytes).toString();
    }

    // ---- what the cleaner asks ----

    @Override
    public LogSettings settings() {
        return log.settings();
    }

    @Override
    public long highWatermark() {
        return log.logEndOffset();
    }

    @Override
    public long lastStableOffset() {
        return log.lastStableOffset(highWatermark());
    }

    @Override
    public Map<Long, LastBatch> lastBatches() {
        return log.producers().lastBatches();
    }

    @Override
    public void check(List<SegmentLease> read) throws IOException, CleaningAbortedException {
        for (SegmentLease segment : read) {
            log.checks().check(segment.baseOffset(), SegmentReader.throughCache(SegmentReader.Pace.FREE));
        }
        if (!log.damage().isEmpty()) {
            throw new CleaningAbortedException("the log has " + log.damage().list());
        }
    }

    @Override
    public long removableBelow() {
        return Long.MAX_VALUE;
    }

    @Override
    public void beforeRemovalsBelow(long offset) {
        log().damage().noteRemovalsBelow(offset);
    }

    @Override
    public boolean replace(LogCompaction compaction, List<SegmentLease> sources, List<Segment> compacted) {
        return compaction.replace(log, sources, compacted);
    }

    @Override
    public boolean complete(LogCompaction compaction, long endOffset) {
        return compaction.complete(log, endOffset);
    }

    // ---- background tasks ----

    @Override
    public void soon(String what, Task task) {
        try {
            task.run();
        } catch (IOException e) {
            throw new IllegalStateException(what, e);
        }
    }

    /** Files that wait for their deletion stay, unless there is no delay. */
    @Override
    public void later(String what, long delayMs, Task task) {
        soon(what, onDeletion);
        if (delayMs == 0) {
            soon(what, task);
        }
    }

    @Override
    public void checkpointShorterLog() {}

    @Override
    public void checkpointLogStart() {}
}
