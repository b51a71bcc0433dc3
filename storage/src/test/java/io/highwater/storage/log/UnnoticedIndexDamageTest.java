package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.InMemory;
import io.highwater.storage.damage.SegmentCheck;
import io.highwater.storage.damage.SegmentFacts;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.validation.BatchValidator;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Indexes have no checksums, and many contents are right. Damage that no check finds must not change any answer. */
class UnnoticedIndexDamageTest {
    private static final long NOW = LogFixture.NOW;

    /**
     * A letter is a batch of that producer, with + it commits, with - it aborts. The middle segment is damaged. Transactions
     * begin before it, end behind it, and both.
     */
    private static final List<String> SEGMENTS =
            List.of("a a+ b b+ c a b d", "a a- b- e e+ e f e- a a+ f c- a a-", "d- f- a a+");

    @TempDir(factory = InMemory.class)
    Path directory;

    private final List<Long> bases = new ArrayList<>();

    @ParameterizedTest(name = "{0} with cleanup.policy={1}")
    @CsvSource({".index,delete", ".timeindex,delete", ".txnindex,delete", ".txnindex,compact"})
    void eachFlippedBitCutAndZeroedEndIsFoundOrHarmless(String kind, String policy) throws IOException {
        LogFixture fixture = new LogFixture(directory).with("cleanup.policy", policy);
        List<String> right;
        SegmentFacts facts;
        try (PartitionLog log = fixture.openClean()) {
            fill(fixture, log);
            right = answers(log);
            int size = (int) Files.size(SegmentFiles.file(directory, bases.get(1), SegmentFiles.LOG));
            facts = log.checks().facts(bases.get(1), bases.get(2), size, false);
        }
        Path file = SegmentFiles.file(directory, bases.get(1), kind);
        byte[] whole = Files.readAllBytes(file);
        assertThat(isFound(facts)).isFalse();

        List<String> harmful = new ArrayList<>();
        for (Map.Entry<String, byte[]> damage : damagesOf(whole).entrySet()) {
            Files.write(file, damage.getValue());
            if (!isFound(facts) && !isHarmless(fixture, file, whole, damage.getValue(), right)) {
                harmful.add(damage.getKey());
            }
        }

        assertThat(harmful).isEmpty();
    }

    private static boolean isFound(SegmentFacts facts) throws IOException {
        return !SegmentCheck.run(facts, SegmentReader.throughCache(SegmentReader.Pace.FREE))
                .damage()
                .isEmpty();
    }

    /** Both for a log that is opened afterwards, and for one that is open. That one notices a cut by the file's length, and any change of a transaction index. */
    private static boolean isHarmless(LogFixture fixture, Path file, byte[] whole, byte[] damaged, List<String> right)
            throws IOException {
        try (PartitionLog log = fixture.openClean()) {
            if (!answers(log).equals(right)) {
                return false;
            }
        }
        Files.write(file, whole);
        try (PartitionLog log = fixture.openClean()) {
            assertThat(answers(log)).isEqualTo(right);
            Files.write(file, damaged, StandardOpenOption.WRITE);
            return !DamagedLog.scrub(log).isEmpty() || answers(log).equals(right);
        }
    }

    private static Map<String, byte[]> damagesOf(byte[] whole) {
        assertThat(whole.length).isGreaterThan(24);
        Map<String, byte[]> all = new LinkedHashMap<>();
        for (int at = 0; at < whole.length; at++) {
            all.put("cut at " + at, Arrays.copyOf(whole, at));
            all.put("zeros from " + at, Arrays.copyOf(Arrays.copyOf(whole, at), whole.length));
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] flipped = whole.clone();
                flipped[at] ^= (byte) (1 << bit);
                all.put("bit " + bit + " of byte " + at, flipped);
            }
        }
        return all;
    }

    /** Four neighbours share a timestamp. */
    private void fill(LogFixture fixture, PartitionLog log) throws IOException {
        Map<Long, Integer> sequences = new HashMap<>();
        for (String segment : SEGMENTS) {
            if (!bases.isEmpty()) {
                Rolls.roll(log, NOW);
            }
            bases.add(log.logEndOffset());
            for (String step : segment.split(" ", -1)) {
                long producerId = step.charAt(0);
                long timeMs = NOW + log.logEndOffset() / 4;
                if (step.length() == 1) {
                    int sequence = sequences.merge(producerId, 1, Integer::sum) - 1;
                    fixture.append(log, 0, batch(producerId, sequence, timeMs));
                } else {
                    end(
                            log,
                            producerId,
                            step.endsWith("+") ? ControlRecordType.COMMIT : ControlRecordType.ABORT,
                            timeMs);
                }
            }
        }
        fixture.runTasks();
    }

    private static MemoryRecords batch(long producerId, int sequence, long timeMs) {
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE, producerId, (short) 0, sequence, new SimpleRecord(timeMs, new byte[1], new byte[1]));
    }

    private static void end(PartitionLog log, long producerId, ControlRecordType how, long timeMs) {
        MemoryRecords marker = MemoryRecords.withEndTransactionMarker(
                0, timeMs, 0, producerId, (short) 0, new EndTransactionMarker(how, 0));
        AppendOrigin origin = AppendOrigin.COORDINATOR;
        log.append(
                new BatchValidator().validate(marker, log.settings(), origin, timeMs, ValidationBudget.unbounded()),
                origin,
                0,
                timeMs);
    }

    private static List<String> answers(PartitionLog log) throws IOException {
        List<String> answers = new ArrayList<>();
        for (long offset = 0; offset < log.logEndOffset(); offset++) {
            long timeMs = NOW + offset / 4;
            answers.add(committed(log, offset, 1) + " " + committed(log, offset, 100_000) + " "
                    + LogFixture.offsetForTimestamp(log, timeMs));
        }
        return answers;
    }

    /** What a consumer with read_committed takes from one fetch. */
    private static List<Long> committed(PartitionLog log, long offset, int maxBytes) throws IOException {
        LogSlice slice = Objects.requireNonNull(log.read(offset, maxBytes, log.logEndOffset(), true));
        try {
            List<AbortedTxn> ahead = new ArrayList<>(log.inOneState(view -> view.abortedTransactions(slice)));
            Set<Long> aborting = new HashSet<>();
            List<Long> taken = new ArrayList<>();
            for (RecordBatch batch : MemoryRecords.readableRecords(slice.view()).batches()) {
                List<AbortedTxn> begun = ahead.stream()
                        .filter(txn -> txn.firstOffset() <= batch.lastOffset())
                        .toList();
                begun.forEach(txn -> aborting.add(txn.producerId()));
                ahead.removeAll(begun);
                if (!batch.isControlBatch()) {
                    if (!aborting.contains(batch.producerId())) {
                        taken.add(batch.baseOffset());
                    }
                } else if (ControlRecordType.parse(batch.iterator().next().key()) == ControlRecordType.ABORT) {
                    aborting.remove(batch.producerId());
                }
            }
            return taken;
        } finally {
            slice.release();
        }
    }
}
