package io.highwater.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Sweeps three transactions of a producer over all subsets of three partitions, and all times. Transaction n writes at
 * 10 n, and is decided at 10 n + 2.
 */
class SplitTransactionsTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final int PARTITIONS = 3;
    private static final int SUBSETS = (1 << PARTITIONS) - 1;

    @ParameterizedTest
    @CsvSource({
        "true, 2, 0",
        "true, 2, 3600000",
        "true, 0, 15",
        "false, 2, 0",
        "false, 0, 0",
        "false, 0, 3600000",
    })
    void eachTransactionComesBackInAllItsPartitionsIfItsFirstMarkerIsInTime(
            boolean bumpsEpoch, int markerGapMs, long recordAgeMs) throws Exception {
        for (int choice = 0; choice < SUBSETS * SUBSETS * SUBSETS; choice++) {
            List<Integer> subsets =
                    List.of(1 + choice % SUBSETS, 1 + choice / SUBSETS % SUBSETS, 1 + choice / SUBSETS / SUBSETS);
            List<List<ByteBuffer>> logs = IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> logOf(partition, subsets, bumpsEpoch, markerGapMs, recordAgeMs))
                    .toList();
            for (int until = 0; until < 30; until++) {
                List<String> wanted = new ArrayList<>();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    for (int number = 0; number < subsets.size() && 10 * number + 2 <= until; number++) {
                        if (has(subsets.get(number), partition)) {
                            wanted.add(partition + ":" + number);
                        }
                    }
                }
                assertThat(restore(logs, NOW_MS + until))
                        .as("%s until %d", subsets, until)
                        .isEqualTo(wanted);
            }
        }
    }

    private static boolean has(int subset, int partition) {
        return ((subset >> partition) & 1) != 0;
    }

    private static List<ByteBuffer> logOf(
            int partition, List<Integer> subsets, boolean bumpsEpoch, int markerGapMs, long recordAgeMs) {
        List<ByteBuffer> batches = new ArrayList<>();
        for (int number = 0; number < subsets.size(); number++) {
            if (has(subsets.get(number), partition)) {
                int markersBefore = Integer.bitCount(subsets.get(number) & ((1 << partition) - 1));
                long writtenMs = NOW_MS + 10L * number;
                short epoch = (short) (bumpsEpoch ? number : 0);
                SimpleRecord record = new SimpleRecord(writtenMs - recordAgeMs, new byte[] {(byte) number});
                batches.add(
                        MemoryRecords.withTransactionalRecords(batches.size(), Compression.NONE, 1, epoch, 0, 0, record)
                                .buffer());
                batches.add(MemoryRecords.withEndTransactionMarker(
                                batches.size(),
                                writtenMs + 2 + (long) markersBefore * markerGapMs,
                                0,
                                1,
                                (short) (bumpsEpoch ? epoch + 1 : epoch),
                                new EndTransactionMarker(ControlRecordType.COMMIT, 0))
                        .buffer());
            }
        }
        return batches;
    }

    private static List<String> restore(List<List<ByteBuffer>> logs, long untilMs) throws Exception {
        SplitTransactions split = new SplitTransactions();
        List<CommittedRecords> all = new ArrayList<>();
        for (List<ByteBuffer> log : logs) {
            List<LogIndex.Piece> pieces = IntStream.range(0, log.size())
                    .mapToObj(at -> new LogIndex.Piece(at, at + 1L, 0, new Extent("", at, 0, 0)))
                    .toList();
            all.add(new CommittedRecords(new LogIndex.Log("", 0, 0, log.size(), 0, pieces), List.of(), untilMs));
            all.get(all.size() - 1).check(readerOf(log), split);
        }
        Set<TransactionPart> parts =
                split.among(all.stream().flatMap(CommittedRecords::lateParts).toList());
        List<String> restored = new ArrayList<>();
        for (int partition = 0; partition < logs.size(); partition++) {
            String prefix = partition + ":";
            all.get(partition).join(parts);
            all.get(partition)
                    .forEach(
                            readerOf(logs.get(partition)),
                            record -> restored.add(prefix + record.value().get()));
        }
        assertThat(all.stream().mapToLong(CommittedRecords::count).sum()).isEqualTo(restored.size());
        return restored;
    }

    private static CommittedRecords.PieceReader readerOf(List<ByteBuffer> log) {
        return extent -> log.get(extent.position()).duplicate();
    }
}
