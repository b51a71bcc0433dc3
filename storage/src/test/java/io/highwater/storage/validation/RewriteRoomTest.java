package io.highwater.storage.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.TestLogSettings;
import io.highwater.storage.log.ValidatedRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RewriteRoomTest {
    private static final long NOW = 1_000_000;

    private final List<Integer> asked = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd", "uncompressed"})
    void whatCannotBeCompressedFitsIntoWhatWasTaken(String codec) {
        for (int size : List.of(0, 1, 100, 32 << 10, (64 << 10) + 1, 900_000)) {
            asked.clear();

            ValidatedRecords result =
                    validate(size, codec, ValidationBudget.unbounded().rewritingIn(asked::add));

            assertThat(result.error()).as("%d bytes", size).isEqualTo(Errors.NONE);
            assertThat(asked).hasSize(1);
            assertThat(asked.get(0)).isBetween(size, size + size / 4 + 2_000);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lz4", "uncompressed"})
    void withoutRoomItIsPostponedAndCostsNothing(String codec) {
        ValidationBudget budget = ValidationBudget.ofRequest(1).rewritingIn(bytes -> false);

        assertThat(validate(100_000, codec, budget).isPostponed()).isTrue();
        assertThat(budget.doneBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd", "uncompressed"})
    void aBatchAboveTheBoundIsRefusedWithItsCause(String codec) {
        RewriteRoom small = new RewriteRoom() {
            @Override
            public boolean tryTake(int bytes) {
                return asked.add(bytes);
            }

            @Override
            public long maxBytes() {
                return 100_000;
            }
        };

        ValidatedRecords result =
                validate(100_000, codec, ValidationBudget.unbounded().rewritingIn(small));

        assertThat(result.error()).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(result.message()).contains("100000 bytes, the limit for a rewritten batch");
        assertThat(asked).containsExactly(100_000);
    }

    private static ValidatedRecords validate(int size, String codec, ValidationBudget budget) {
        byte[] value = new byte[size];
        new Random(size).nextBytes(value);
        Compression sent = codec.equals("uncompressed") ? Compression.lz4().build() : Compression.NONE;
        LogSettings settings = TestLogSettings.of(Map.of("compression.type", codec));
        MemoryRecords records = MemoryRecords.withRecords(sent, new SimpleRecord(NOW, null, value));
        return new BatchValidator().validate(records, settings, AppendOrigin.CLIENT, NOW, budget);
    }
}
