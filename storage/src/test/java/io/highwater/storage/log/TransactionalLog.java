package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.DamagedReadException;
import io.highwater.storage.producer.ActiveProducer;
import io.highwater.storage.repair.BatchSource;
import io.highwater.storage.repair.Hole;
import io.highwater.storage.repair.RepairableLog;
import io.highwater.storage.repair.SegmentRepair;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.OpenSegments;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Target;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * A log that is written from a script, and knows what a reader with {@code read_committed} must get. A letter is a batch
 * of that producer; with + it commits, with - it aborts; | rolls. Each step but a roll takes one offset.
 */
final class TransactionalLog implements RepairableLog, BatchSource, AutoCloseable {
    private static final long NOW = LogFixture.NOW;

    final LogFixture fixture;
    PartitionLog log;

    /** Runs before each step of a repair that needs the log's owner. */
    BackgroundTasks.Task beforeOwner = () -> {};

    private final List<ByteBuffer> written = new ArrayList<>();
    private final Map<Long, Integer> sequences = new HashMap<>();
    private final Map<Long, List<Long>> open = new HashMap<>();
    private final NavigableSet<Long> committed = new TreeSet<>();

    TransactionalLog(Path directory, String script) throws IOException {
        fixture = new LogFixture(directory);
        fixture.openSegments = new OpenSegments(100);
        log = fixture.openClean();
        write(script);
    }

    void write(String script) throws IOException {
        for (String step : script.split(" ", -1)) {
            if (step.equals("|")) {
                Rolls.roll(log, NOW);
                fixture.runTasks();
            } else {
                append(step.charAt(0), step.substring(1));
            }
        }
    }

    /** As a follower, which takes whatever its state says. */
    private void append(long producerId, String end) {
        long offset = written.size();
        MemoryRecords batch;
        if (end.isEmpty()) {
            int sequence = sequences.merge(producerId, 1, Integer::sum) - 1;
            batch = MemoryRecords.withTransactionalRecords(
                    offset,
                    Compression.NONE,
                    producerId,
                    (short) 0,
                    sequence,
                    0,
                    new SimpleRecord(NOW + offset, new byte[1], new byte[1]));
            open.computeIfAbsent(producerId, none -> new ArrayList<>()).add(offset);
        } else {
            ControlRecordType type = end.equals("+") ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
            batch = MemoryRecords.withEndTransactionMarker(
                    offset, NOW + offset, 0, producerId, (short) 0, new EndTransactionMarker(type, 0));
            List<Long> records = open.remove(producerId);
            committed.addAll(records != null && end.equals("+") ? records : List.of());
        }
        written.add(batch.buffer());
        assertThat(log.appendAsFollower(FetchedRecords.of(batch, 0), NOW).isRefused())
                .isFalse();
        log.onHighWatermark(log.logEndOffset());
    }

    void restart(BackgroundTasks.Task meanwhile) throws IOException {
        fixture.runTasks();
        log.close();
        meanwhile.run();
        log = fixture.open(0, written.size(), true);
        log.onHighWatermark(log.logEndOffset());
    }

    void crash(long recoveryPoint, BackgroundTasks.Task meanwhile) throws IOException {
        log.abandon();
        fixture.soon.clear();
        fixture.later.clear();
        meanwhile.run();
        log = fixture.openAfterCrash(recoveryPoint);
        log.onHighWatermark(log.logEndOffset());
    }

    Path file(long offset, String kind) {
        return SegmentFiles.file(fixture.directory, log.segmentBaseOffset(offset), kind);
    }

    /** Changes the producer id of a batch, and so spoils its checksum. */
    void flip(int offset) throws IOException {
        int position = written.subList((int) log.segmentBaseOffset(offset), offset).stream()
                .mapToInt(ByteBuffer::remaining)
                .sum();
        DamagedLog.flip(file(offset, SegmentFiles.LOG), position + 50, 1);
    }

    List<Path> snapshots() throws IOException {
        try (Stream<Path> files = Files.list(fixture.directory)) {
            return files.filter(file -> file.toString().endsWith(".snapshot"))
                    .sorted()
                    .toList();
        }
    }

    void deleteSnapshots() throws IOException {
        for (Path snapshot : snapshots()) {
            Files.delete(snapshot);
        }
    }

    /** Repairs the segments with known damage, the lowest first, until none is left. */
    void repairAll() throws IOException {
        for (int round = 0; !log.damage().isEmpty(); round++) {
            assertThat(round).as("repairs, and then %s", log.damage().list()).isLessThan(2 * log.segmentCount());
            repair(log.damage().list().stream()
                    .mapToLong(Damage::segmentBaseOffset)
                    .min()
                    .orElseThrow());
        }
    }

    void repair(long baseOffset) throws IOException {
        log.tryRollBehind(baseOffset, NOW);
        fixture.runTasks();
        try (LogCompaction leases = Objects.requireNonNull(log.compaction())) {
            assertThat(new SegmentRepair(log, this, leases, baseOffset).rewrite(this, NOW))
                    .isEmpty();
        }
    }

    /** From each offset on, a reader gets the committed records and no others, up to where it has to wait. */
    void assertMisleadsNobody() throws IOException {
        for (long from = 0, end; from < log.logEndOffset(); from = end + 1) {
            List<Long> taken = new ArrayList<>();
            end = read(from, taken);
            assertThat(taken)
                    .as("from %s to %s, with %s", from, end, log.damage().list())
                    .containsExactlyElementsOf(committed.subSet(from, end));
        }
    }

    /** Nothing is damaged, and a reader gets all that is committed. */
    void assertWhole() throws IOException {
        assertThat(DamagedLog.scrub(log)).isEmpty();
        long stable = open.values().stream()
                .mapToLong(records -> records.get(0))
                .min()
                .orElse(written.size());
        assertThat(log.lastStableOffset(log.logEndOffset()))
                .as("last stable offset")
                .isEqualTo(stable);
        List<Long> taken = new ArrayList<>();
        assertThat(read(0, taken)).isEqualTo(stable);
        assertThat(taken).containsExactlyElementsOf(committed.headSet(stable));
        assertThat(log.producers().active().stream()
                        .collect(Collectors.toMap(ActiveProducer::producerId, producer -> producer.lastSequence() + 1)))
                .containsAllEntriesOf(sequences);
    }

    /** Fetches one batch at a time, as a consumer does; returns the offset at which it has to wait. */
    private long read(long from, List<Long> taken) throws IOException {
        long stable = log.lastStableOffset(log.logEndOffset());
        for (long offset = from; offset < stable; offset++) {
            LogSlice slice = null;
            try {
                slice = Objects.requireNonNull(log.read(offset, 1, stable, true));
                RecordBatch batch = MemoryRecords.readableRecords(slice.view())
                        .batches()
                        .iterator()
                        .next();
                assertThat(batch.baseOffset()).isEqualTo(offset);
                LogSlice read = slice;
                boolean isAborted = log.inOneState(view -> view.abortedTransactions(read)).stream()
                        .anyMatch(txn ->
                                txn.producerId() == batch.producerId() && txn.firstOffset() <= batch.baseOffset());
                if (!batch.isControlBatch() && !isAborted) {
                    taken.add(offset);
                }
            } catch (DamagedReadException e) {
                return offset;
            } finally {
                if (slice != null) {
                    slice.release();
                }
            }
        }
        return Math.max(from, stable);
    }

    @Override
    public void fill(Hole hole, Target target) throws IOException {
        for (ByteBuffer batch : written.subList((int) hole.firstOffset(), (int) hole.endOffset())) {
            target.onBatches(batch.duplicate());
        }
    }

    @Override
    public void checkNotEnding() {}

    @Override
    public void keepAside(Path file) {}

    @Override
    public boolean asOwner(Predicate<PartitionLog> change) {
        try {
            beforeOwner.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return change.test(log);
    }

    @Override
    public void close() {
        log.abandon();
    }
}
