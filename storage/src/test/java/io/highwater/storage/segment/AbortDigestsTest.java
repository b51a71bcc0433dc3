package io.highwater.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An index of aborts with two full blocks and a rest, whose markers are at every second offset. */
class AbortDigestsTest {
    private static final int BLOCK = AbortDigests.BLOCK_ENTRIES;
    private static final int COUNT = 2 * BLOCK + 3;
    private static final long BASE = 1_000;

    @TempDir
    Path directory;

    static IntStream offsets() {
        return IntStream.of(0, BLOCK / 2, BLOCK, 2 * BLOCK, COUNT)
                .flatMap(entry -> IntStream.rangeClosed(2 * entry - 2, 2 * entry + 2));
    }

    @ParameterizedTest
    @MethodSource("offsets")
    void itIsReadFromAndCutAtEachOffset(int relative) throws IOException {
        try (AbortedTxnIndex index = filled()) {
            long offset = BASE + relative;
            assertThat(from(index, offset))
                    .isEqualTo(all().filter(txn -> txn.lastOffset() >= offset).toList());

            index.hideFrom(offset);
            index.eraseHidden();
            assertThat(from(index, 0))
                    .isEqualTo(all().filter(txn -> txn.lastOffset() < offset).toList());
            for (AbortedTxn txn :
                    all().filter(txn -> txn.lastOffset() >= offset).toList()) {
                index.append(txn);
            }

            assertThat(from(index, 0)).isEqualTo(all().toList());
            assertThat(index.hasChanged()).isFalse();
            assertThat(index.checksum()).isEqualTo(storedFormula(Files.readAllBytes(index.path())));
        }
    }

    @ParameterizedTest
    @MethodSource("offsets")
    void noCutHidesAChangedEntryBeforeIt(int relative) throws IOException {
        for (int changed : List.of(0, BLOCK - 1, BLOCK, 2 * BLOCK - 1, COUNT - 1)) {
            try (AbortedTxnIndex index = filled()) {
                byte[] bytes = Files.readAllBytes(index.path());
                bytes[changed * AbortedTxnIndex.ENTRY_SIZE + 5] ^= 1;
                Files.write(index.path(), bytes);

                index.hideFrom(BASE + relative);
                index.eraseHidden();

                if (2 * changed + 1 < relative) {
                    assertThat(index.hasChanged()).isTrue();
                    assertThat(index.checksum()).isNotEqualTo(storedFormula(Files.readAllBytes(index.path())));
                    assertThatThrownBy(() -> from(index, 0)).isInstanceOf(CorruptRecordException.class);
                }
            }
        }
    }

    private AbortedTxnIndex filled() throws IOException {
        Path file = directory.resolve("aborts");
        Files.deleteIfExists(file);
        AbortedTxnIndex index = new AbortedTxnIndex(() -> file, BASE, false);
        for (AbortedTxn txn : all().toList()) {
            index.append(txn);
        }
        return index;
    }

    private static Stream<AbortedTxn> all() {
        return LongStream.range(0, COUNT)
                .mapToObj(i -> new AbortedTxn(i, BASE + 2 * i, BASE + 2 * i + 1, BASE + 2 * i + 2));
    }

    private static List<AbortedTxn> from(AbortedTxnIndex index, long offset) throws IOException {
        List<AbortedTxn> found = new ArrayList<>();
        index.collect(offset, Long.MAX_VALUE, found);
        return found;
    }

    private static int storedFormula(byte[] file) {
        int sum = file.length / AbortedTxnIndex.ENTRY_SIZE;
        for (int at = 0; at < file.length; at += AbortedTxnIndex.ENTRY_SIZE) {
            sum = 31 * sum + (int) Crc32C.compute(file, at, AbortedTxnIndex.ENTRY_SIZE);
        }
        return sum;
    }
}
