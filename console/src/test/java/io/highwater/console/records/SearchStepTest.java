package io.highwater.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.highwater.broker.peer.FetchedBatch.Outcome;
import io.highwater.console.records.MemoryLeaders.Log;
import io.highwater.console.records.RecordQuery.Origin;
import io.highwater.console.records.RecordQuery.Scope;
import io.highwater.console.records.SearchReport.Skipped;
import io.highwater.storage.validation.RecordPreviews;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SearchStepTest {
    private static final String TEXT = "grün ✓";
    private static final List<Origin> DIRECTIONS = List.of(Origin.START, Origin.END);

    private final MemoryLeaders leaders = new MemoryLeaders();
    private final List<Skipped> skipped = new ArrayList<>();
    private KnownMarkers markers = new KnownMarkers();
    private BooleanSupplier isLate = () -> false;

    static LongStream seeds() {
        return LongStream.range(0, 20);
    }

    /** With all codecs, gaps of compaction, short fetches, random timestamps, failing leaders and late steps. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("long")
    @Tag("portable")
    void everyMatchIsFoundOnceAndInOrder(long seed) {
        Random random = new Random(seed);
        List<List<Long>> matches = Stream.generate(() -> fill(leaders.addPartition(), random))
                .limit(1 + seed % 4)
                .toList();
        isLate = () -> {
            Log log = leaders.logs.get(random.nextInt(matches.size()));
            log.isDead = random.nextInt(8) == 0;
            log.fetchError = random.nextInt(8) == 0 ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.NONE;
            return random.nextInt(4) == 0;
        };

        for (Origin origin : DIRECTIONS) {
            for (int limit : List.of(1, 7, 100)) {
                List<ShownRecord> found = all(query(origin, TEXT, Scope.ALL, limit), null);

                if (origin == Origin.END) {
                    Collections.reverse(found);
                }
                IntStream.range(0, matches.size())
                        .forEach(partition -> assertThat(found)
                                .filteredOn(each -> each.partition() == partition)
                                .map(ShownRecord::offset)
                                .isEqualTo(matches.get(partition)));
            }
        }
        assertThat(skipped).isEmpty();
    }

    private static List<Long> fill(Log log, Random random) {
        List<Long> matches = new ArrayList<>();
        log.batchesPerFetch = 1 + random.nextInt(20);
        for (int batches = random.nextInt(25); batches > 0; batches--) {
            log.end += random.nextInt(5) == 0 ? random.nextInt(1_000_000_000) : 0;
            SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(9)];
            for (int i = 0; i < records.length; i++) {
                boolean isMatch = random.nextInt(4) == 0;
                String filler = "g".repeat(random.nextInt(random.nextInt(30) == 0 ? 300_000 : 50));
                records[i] =
                        new SimpleRecord(random.nextInt(100), (filler + (isMatch ? TEXT : "grün")).getBytes(UTF_8));
                if (isMatch) {
                    matches.add(log.end + i);
                }
            }
            log.append(CompressionType.forId(random.nextInt(5)), records);
        }
        log.start = Math.min(log.end, random.nextInt(5));
        matches.removeIf(offset -> offset < log.start);
        return matches;
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void noTransactionGetsAWrongOutcome(long seed) {
        Random random = new Random(seed);
        Log log = leaders.addPartition();
        Map<Long, Outcome> outcomes = new HashMap<>();
        Map<Long, Long> producers = new HashMap<>();
        while (log.end < 80) {
            long producer = random.nextInt(4);
            if (random.nextInt(3) > 0) {
                producers.put(log.end, producer);
                log.appendInTransaction(producer);
            } else {
                boolean aborts = random.nextBoolean();
                log.endTransaction(producer, aborts ? ControlRecordType.ABORT : ControlRecordType.COMMIT);
                producers.entrySet().stream()
                        .filter(each -> each.getValue() == producer)
                        .forEach(each ->
                                outcomes.putIfAbsent(each.getKey(), aborts ? Outcome.ABORTED : Outcome.COMMITTED));
            }
        }

        for (Origin origin : DIRECTIONS) {
            for (int batches : List.of(1, 5, 100)) {
                log.batchesPerFetch = batches;
                markers = new KnownMarkers();
                isLate = () -> random.nextInt(4) == 0;

                assertThat(all(query(origin, "", Scope.ALL, 9), null))
                        .hasSize(producers.size())
                        .allSatisfy(each -> assertThat(each.transaction())
                                .isEqualTo(outcomes.getOrDefault(each.offset(), Outcome.OPEN)));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"START,COMMIT", "START,ABORT", "END,COMMIT", "END,ABORT"})
    void aTransactionThatEndsUnderASearchIsOpenInAllItsRecords(Origin origin, ControlRecordType end) {
        Log log = leaders.addPartition();
        IntStream.range(0, 6).forEach(i -> log.appendInTransaction(1));
        RecordQuery query = query(origin, "", Scope.ALL, 2);
        String next = step(query, null).next();

        log.appendInTransaction(1);
        log.endTransaction(1, end);

        assertThat(all(query, next)).map(ShownRecord::transaction).hasSize(4).containsOnly(Outcome.OPEN);
    }

    @ParameterizedTest
    @CsvSource({"START", "END"})
    void aTransactionThatEndsWhileOneLeaderIsReadIsOpenAtAllLeaders(Origin origin) {
        Stream.generate(leaders::addPartition).limit(3).forEach(log -> log.appendInTransaction(1));
        leaders.beforeFetch = () -> leaders.logs.stream()
                .filter(log -> !log.open.isEmpty())
                .forEach(log -> log.endTransaction(1, ControlRecordType.COMMIT));

        assertThat(all(query(origin, "", Scope.ALL, 9), null))
                .map(ShownRecord::transaction)
                .containsExactly(Outcome.OPEN, Outcome.OPEN, Outcome.OPEN);
    }

    @Test
    void noCursorChangesWhatAnotherReaderSees() {
        Log log = leaders.addPartition();
        log.batchesPerFetch = 1;
        log.appendInTransaction(9);
        for (ControlRecordType end : List.of(ControlRecordType.COMMIT, ControlRecordType.ABORT)) {
            IntStream.range(0, 3).forEach(i -> log.appendInTransaction(1));
            log.endTransaction(1, end);
        }
        RecordQuery query = query(Origin.START, "", Scope.ALL, 1);

        for (long offset = 0; offset < log.end; offset++) {
            for (long highWatermark = -1; highWatermark <= log.end + 1; highWatermark++) {
                markers = new KnownMarkers();
                var range = new SearchCursor.Range(0, offset, offset + 1, 1, new SearchCursor.Moment(0, highWatermark));
                var unused = step(query, new SearchCursor(Uuid.ONE_UUID, 0, List.of(range)).toString());

                assertThat(all(query, null))
                        .map(ShownRecord::transaction)
                        .as("after %s", range)
                        .containsExactly(
                                Outcome.OPEN,
                                Outcome.COMMITTED,
                                Outcome.COMMITTED,
                                Outcome.COMMITTED,
                                Outcome.ABORTED,
                                Outcome.ABORTED,
                                Outcome.ABORTED);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"START", "END"})
    void theMarkerOfALongTransactionIsLookedForOnce(Origin origin) {
        Log log = leaders.addPartition();
        log.batchesPerFetch = 10;
        IntStream.range(0, 1_000).forEach(i -> log.appendInTransaction(i == 0 ? 9 : i % 5));
        IntStream.range(0, 5).forEach(i -> log.endTransaction(i, ControlRecordType.COMMIT));

        assertThat(all(query(origin, "", Scope.ALL, 10), null))
                .filteredOn(each -> each.transaction() == Outcome.COMMITTED)
                .hasSize(999);
        long behindOpenBytes = leaders.fetchedBytes;

        log.endTransaction(9, ControlRecordType.COMMIT);
        leaders.fetchedBytes = 0;

        assertThat(all(query(origin, "", Scope.ALL, 10), null)).hasSize(1_000);
        assertThat(behindOpenBytes - leaders.fetchedBytes)
                .isLessThan(2L * 1_000 * log.batches.get(0L).sizeInBytes());
    }

    @Test
    void theLogIsNotReadToItsEndForAnOpenTransaction() {
        Log log = leaders.addPartition();
        log.batchesPerFetch = 10;
        IntStream.range(0, 1_000).forEach(i -> log.appendInTransaction(i % 5));

        assertThat(step(query(Origin.START, "", Scope.ALL, 10), null).records())
                .map(ShownRecord::transaction)
                .containsOnly(Outcome.OPEN);
        assertThat(leaders.fetchedBytes)
                .isLessThanOrEqualTo(20L * log.batches.get(0L).sizeInBytes());
    }

    @ParameterizedTest
    @CsvSource({"ALL,0 1 2 3", "KEY,0", "VALUE,1", "HEADER,2 3"})
    void aTextIsFoundOnlyWithinOnePartOfItsScope(Scope scope, String offsets) {
        byte[] text = ("\0".repeat(2_000) + TEXT).getBytes(UTF_8);
        Header[] many = IntStream.range(0, 40)
                .mapToObj(i -> new RecordHeader("h", i == 30 ? text : null))
                .toArray(Header[]::new);
        leaders.addPartition()
                .append(
                        CompressionType.NONE,
                        new SimpleRecord(text, null),
                        new SimpleRecord(null, text),
                        new SimpleRecord(0, new byte[0], null, new Header[] {new RecordHeader(TEXT, null)}),
                        new SimpleRecord(0, new byte[0], null, many),
                        new SimpleRecord("grün".getBytes(UTF_8), " ✓".getBytes(UTF_8)));

        assertThat(all(query(Origin.START, TEXT, scope, 9), null))
                .map(each -> "" + each.offset())
                .containsExactly(offsets.split(" ", -1));
    }

    @Test
    void aGapBeforeALargeBatchIsCrossedInOneStep() {
        Log log = numbered(1);
        log.end += 1_000_000;
        log.append(CompressionType.NONE, new SimpleRecord(new byte[LeaderReads.FETCH_BYTES]));

        assertThat(step(query(Origin.END, "", Scope.ALL, 9), null).records()).hasSize(2);
    }

    @Test
    void partitionsAreMergedByTime() {
        numbered(1, 2, 9);
        numbered(3, 6, 7, 8);
        numbered(4, 5);

        assertThat(all(query(Origin.END, "", Scope.ALL, 2), null))
                .map(ShownRecord::timestamp)
                .containsExactly(9L, 8L, 7L, 6L, 5L, 4L, 3L, 2L, 1L);
        assertThat(all(query(Origin.START, "", Scope.ALL, 2), null))
                .map(ShownRecord::timestamp)
                .hasSize(9)
                .isSorted();
    }

    @ParameterizedTest
    @CsvSource({"START,2", "END,0"})
    void recordsThatAreDeletedUnderASearchAreNamed(Origin origin, long firstMissed) {
        Log log = numbered(0, 1, 2, 3, 4, 5, 6, 7);
        RecordQuery query = query(origin, "", Scope.ALL, 2);
        String next = step(query, null).next();

        log.start = 4;

        assertThat(all(query, next)).map(ShownRecord::offset).contains(4L, 5L);
        assertThat(skipped).containsExactly(new Skipped(0, firstMissed, 4, "they have been deleted"));
    }

    @Test
    void aDeadLeaderIsNamedAndHoldsNoOtherBack() {
        numbered(1).isDead = true;
        numbered(2);

        SearchReport report = step(query(Origin.END, "", Scope.ALL, 9), null);

        assertThat(report.records()).map(ShownRecord::partition).containsExactly(1);
        assertThat(report.waiting())
                .containsExactly(
                        new SearchReport.Waiting(0, "broker 0 cannot be read from: the connection was closed"));
        assertThat(report.next()).isNotNull();
        assertThat(report.uncounted()).isOne();
        assertThat(report.coverage().gaps()).singleElement().asString().startsWith("Still to be read: partition 0,");
    }

    @ParameterizedTest
    @CsvSource({"START", "END"})
    void batchesThatCannotBeReadAreNamedAndPassed(Origin origin) {
        Log log = numbered(0, 1, 2);
        log.tooLargeAt = 1;
        log.append(CompressionType.ZSTD, new SimpleRecord(new byte[RecordPreviews.MAX_BATCH_BYTES]));
        log.add(MemoryRecords.withRecords(
                RecordBatch.MAGIC_VALUE_V1,
                4,
                Compression.NONE,
                TimestampType.CREATE_TIME,
                new SimpleRecord(new byte[1])));
        log.append(CompressionType.NONE, new SimpleRecord(new byte[99]));
        log.batches.lastEntry().getValue().buffer().put(100, (byte) 1);
        log.append(CompressionType.NONE, new SimpleRecord(new byte[1]));

        assertThat(all(query(origin, "", Scope.ALL, 9), null))
                .map(ShownRecord::offset)
                .containsExactlyInAnyOrder(0L, 2L, 6L);
        assertThat(skipped).map(Skipped::firstOffset).containsExactlyInAnyOrder(1L, 3L, 4L, 5L);
        assertThat(skipped.toString()).contains("after decompression", "before Kafka 0.11", "corrupt");
    }

    @Test
    void theTailHasOnlyNewRecordsAlsoOfNewPartitions() {
        Log log = numbered(1, 2);
        RecordQuery query = query(Origin.NOW, "", Scope.ALL, 9);
        SearchReport first = step(query, null);

        log.append(CompressionType.NONE, new SimpleRecord(3, new byte[1]));
        numbered(4);
        SearchReport second = step(query, first.next());

        assertThat(first.records()).isEmpty();
        assertThat(second.records()).map(ShownRecord::timestamp).containsExactly(3L, 4L);
        assertThat(step(query, second.next()).records()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"START,NONE", "END,NONE", "START,ZSTD", "END,ZSTD"})
    void aStepReadsABoundedPartAndLittleTwice(Origin origin, CompressionType codec) {
        Log log = leaders.addPartition();
        while (log.end < 2_500) {
            log.append(codec, new SimpleRecord(new byte[16 << 10]));
        }

        SearchReport report = step(query(origin, TEXT, Scope.ALL, 9), null);

        assertThat(report.passed()).isBetween(2_000L, 2_048L);
        assertThat(report.passed() + report.left()).isEqualTo(2_500);
        assertThat(leaders.fetchedBytes).isLessThan(SearchStep.MAX_BYTES * 3L / 2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "*",
                "*0.0.0",
                "*0.0.0.0",
                "*-1.0.0.1",
                "*0.-2.0.1",
                "*0.5.4.1",
                "*0.0.1.1*0.0.1.1",
                "*0.0.1.1.1"
            })
    void aMalformedCursorIsRefused(String ranges) {
        assertThatIllegalArgumentException().isThrownBy(() -> SearchCursor.parse(Uuid.ONE_UUID + ".0" + ranges));
    }

    @Test
    void theLongestCursorFitsIntoARequestLine() {
        var cursor = new SearchCursor(
                Uuid.ONE_UUID,
                Long.MAX_VALUE,
                IntStream.range(0, RecordQuery.MAX_PARTITIONS)
                        .mapToObj(i -> new SearchCursor.Range(
                                Integer.MAX_VALUE - i, Long.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE))
                        .toList());

        assertThat(cursor.toString()).hasSizeLessThan(48 << 10);
        assertThat(SearchCursor.parse(cursor.toString())).isEqualTo(cursor);
    }

    @Test
    void soDoesOneWithOpenTransactionsAfterATrillionRecords() {
        long end = 1_000_000_000_000L;
        var cursor = new SearchCursor(
                Uuid.ONE_UUID,
                Long.MAX_VALUE,
                IntStream.range(0, RecordQuery.MAX_PARTITIONS)
                        .mapToObj(i -> new SearchCursor.Range(
                                1_000_000 + i, end, end, Integer.MAX_VALUE, new SearchCursor.Moment(end, end)))
                        .toList());

        assertThat(cursor.toString()).hasSizeLessThan(48 << 10);
        assertThat(SearchCursor.parse(cursor.toString())).isEqualTo(cursor);
    }

    private Log numbered(long... timestamps) {
        Log log = leaders.addPartition();
        LongStream.of(timestamps)
                .forEach(each -> log.append(CompressionType.NONE, new SimpleRecord(each, new byte[1])));
        return log;
    }

    private static RecordQuery query(Origin origin, String text, Scope scope, int limit) {
        return new RecordQuery(
                0,
                99,
                origin,
                -1,
                new RecordQuery.Wanted(text, scope, RecordQuery.Matching.STORED, Long.MIN_VALUE, Long.MAX_VALUE),
                limit,
                0);
    }

    private SearchReport step(RecordQuery query, @Nullable String cursor) {
        var step = new SearchStep(
                leaders,
                leaders.topic(),
                query,
                cursor == null ? null : SearchCursor.parse(cursor),
                new RecordPreviews.Limits(1_024, 16, 16, 0),
                null);
        assertThat(step.run(markers, isLate)).hasSizeLessThanOrEqualTo(query.limit());
        return step.report(0);
    }

    private List<ShownRecord> all(RecordQuery query, @Nullable String cursor) {
        List<ShownRecord> found = new ArrayList<>();
        String next = cursor;
        for (int steps = 0; steps == 0 || next != null; steps++) {
            assertThat(steps).as("a search ends").isLessThan(2_000);
            leaders.logs.forEach(log -> {
                log.isDead = false;
                log.fetchError = Errors.NONE;
            });
            SearchReport report = step(query, next);
            found.addAll(report.records());
            skipped.addAll(report.skipped());
            next = report.next();
        }
        return found;
    }
}
