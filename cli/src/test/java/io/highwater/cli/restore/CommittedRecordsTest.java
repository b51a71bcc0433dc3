package io.highwater.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.LostRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/**
 * Sweeps all logs of five batches, each a piece of its own. A letter is a batch: {@code p} is plain; {@code a} and
 * {@code b} are of transactions; {@code A} and {@code B} commit them, and {@code X} aborts that of {@code a}.
 */
class CommittedRecordsTest {
    private static final String KINDS = "pabABX";

    /** By offset; out of order. */
    private static final List<Long> TIMES = List.of(10L, 40L, 20L, 50L, 30L);

    @Test
    void givesWhatWasCommittedInTimeForEachStartAndCorruptPiece() throws Exception {
        List<String> logs = List.of("");
        for (int i = 0; i < TIMES.size(); i++) {
            logs = logs.stream()
                    .flatMap(log -> KINDS.chars().mapToObj(kind -> log + (char) kind))
                    .toList();
        }
        for (String log : logs) {
            List<ByteBuffer> batches = IntStream.range(0, log.length())
                    .mapToObj(at -> batch(log.charAt(at), at).buffer())
                    .toList();
            for (int start : List.of(0, 1)) {
                for (long untilMs : List.of(30L, Long.MAX_VALUE)) {
                    for (int corrupt : List.of(-1, 2)) {
                        assertThat(read(batches, start, untilMs, corrupt))
                                .as("%s from %d until %d without %d", log, start, untilMs, corrupt)
                                .isEqualTo(IntStream.range(start, log.length())
                                        .filter(at -> isKept(log, at, untilMs, corrupt))
                                        .boxed()
                                        .toList());
                    }
                }
            }
        }
    }

    private static boolean isKept(String log, int at, long untilMs, int corrupt) {
        int decidedAt = switch (log.charAt(at)) {
            case 'p' -> at;
            case 'a' -> log.replace('X', 'A').indexOf('A', at);
            case 'b' -> log.indexOf('B', at);
            default -> -1;
        };
        return decidedAt >= 0
                && log.charAt(decidedAt) != 'X'
                && TIMES.get(decidedAt) <= untilMs
                && (corrupt < at || corrupt > decidedAt);
    }

    private static List<Integer> read(List<ByteBuffer> batches, int start, long untilMs, int corrupt) throws Exception {
        List<LogIndex.Piece> pieces = IntStream.range(0, batches.size())
                .mapToObj(at -> new LogIndex.Piece(at, at + 1L, 0, new Extent("", at, 0, 0)))
                .toList();
        CommittedRecords.PieceReader store =
                extent -> batches.get(extent.position()).duplicate();
        List<LostRange> lost = List.of(new LostRange("", 0, corrupt, corrupt + 1L, new TreeMap<>()));
        CommittedRecords records =
                new CommittedRecords(new LogIndex.Log("", 0, start, batches.size(), 0, pieces), lost, untilMs);
        List<Integer> offsets = new ArrayList<>();
        records.check(store, new SplitTransactions());
        records.forEach(store, record -> offsets.add((int) record.offset()));
        assertThat(records.count()).isEqualTo(offsets.size());
        return offsets;
    }

    private static MemoryRecords batch(char kind, int offset) {
        long timeMs = TIMES.get(offset);
        long producerId = Character.toLowerCase(kind) == 'b' ? 2 : 1;
        SimpleRecord record = new SimpleRecord(timeMs, new byte[1]);
        return switch (kind) {
            case 'p' -> MemoryRecords.withRecords((long) offset, Compression.NONE, record);
            case 'a', 'b' ->
                MemoryRecords.withTransactionalRecords(offset, Compression.NONE, producerId, (short) 0, 0, 0, record);
            default ->
                MemoryRecords.withEndTransactionMarker(
                        offset,
                        timeMs,
                        0,
                        producerId,
                        (short) 0,
                        new EndTransactionMarker(kind == 'X' ? ControlRecordType.ABORT : ControlRecordType.COMMIT, 0));
        };
    }
}
