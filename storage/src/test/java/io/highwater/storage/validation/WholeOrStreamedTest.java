package io.highwater.storage.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.codec.WholeRecords;
import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.TestLogSettings;
import io.highwater.storage.log.ValidatedRecords;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A batch has the same result as {@link WholeRecords} and through Kafka's stream, however it is framed or damaged. */
class WholeOrStreamedTest extends ValidatorFixture {
    private static final String FRAMINGS = "io.highwater.storage.validation.Framing#all";
    private static final LogSettings UNCOMPRESSED = TestLogSettings.of(Map.of("compression.type", "uncompressed"));

    /** Of all records together: tiny, ordinary, and around the limits of blocks and arrays. */
    private static final int[] SIZES = {
        40, 255, 256, 600, 1024, 1025, 16_384, 50_000, 65_535, 65_536, 65_537, 131_071, 131_072, 131_073, 200_000
    };

    /** By size and kind; all framings share them. */
    private static final Map<List<Object>, MemoryRecords> PLAIN = new HashMap<>();

    private final BatchValidator streaming = new BatchValidator(new RecordDecompressor(true));
    private final BufferSupplier buffers = BufferSupplier.create();

    @ParameterizedTest
    @MethodSource(FRAMINGS)
    void everySizeHasTheSameResult(Framing framing) throws IOException {
        for (int size : SIZES) {
            for (boolean isText : new boolean[] {true, false}) {
                MemoryRecords plain = PLAIN.computeIfAbsent(List.of(size, isText), none -> recordsOf(size, isText));
                byte[] body = framing.writer().write(bodyOf(plain));

                boolean wasWhole = compare(framing.codec(), plain, body, DEFAULTS, size + " bytes");
                compare(framing.codec(), plain, body, UNCOMPRESSED, size + " bytes, rewritten");

                if (framing.isUsual() && size <= (isText ? 131_072 : 50_000)) {
                    assertThat(wasWhole).as("%d bytes without a stream", size).isTrue();
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource(FRAMINGS)
    @Tag("long")
    @Tag("portable")
    void everyTruncationAndFlippedBitHasTheSameResult(Framing framing) throws Exception {
        // Each exception records its stack, and JUnit's is so deep that this would take most of the time.
        FutureTask<Void> sweep = new FutureTask<>(() -> {
            compareDamaged(framing);
            return null;
        });
        new Thread(sweep).start();
        sweep.get();
    }

    private void compareDamaged(Framing framing) throws IOException {
        MemoryRecords plain = recordsOf(160, true);
        byte[] body = framing.writer().write(bodyOf(plain));

        for (int at = 0; at < body.length; at++) {
            // What is cut off is still in the arrays, from the whole batch.
            leaveInArrays(framing.codec(), body);
            compare(framing.codec(), plain, Arrays.copyOf(body, at), DEFAULTS, "cut at " + at);
            for (int bits : new int[] {1, 2, 4, 8, 16, 32, 64, 128, 255}) {
                byte[] damaged = body.clone();
                damaged[at] = (byte) (damaged[at] ^ bits);
                compare(framing.codec(), plain, damaged, DEFAULTS, "bits " + bits + " at " + at);
            }
        }
    }

    /** A match at distance 0 would copy what the array has already. */
    @Test
    void anLz4MatchFindsNoBytesOfAnEarlierBatch() {
        byte[] start = Arrays.copyOf(bodyOf(batch(CompressionType.LZ4, record("a", 0))), 7); // the header of the frame
        byte[] block = {0x1f, 'a', 0, 0, 40, (byte) 0xc0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12};
        byte[] frame = ByteBuffer.allocate(start.length + block.length + 8)
                .put(start)
                .putInt(Integer.reverseBytes(block.length))
                .put(block)
                .array();
        leaveInArrays(CompressionType.LZ4, bodyOf(batch(CompressionType.LZ4, record("S".repeat(500), 0))));

        try (WholeRecords whole = WholeRecords.decompress(ByteBuffer.wrap(frame), CompressionType.LZ4)) {
            assertThat(whole == null ? new byte[0] : Arrays.copyOf(whole.bytes(), whole.size()))
                    .doesNotContain('S');
        }
    }

    @Test
    void withAllArraysInUseABatchIsStreamed() {
        MemoryRecords sent = batch(CompressionType.ZSTD, record("a", 0));
        ByteBuffer body = ByteBuffer.wrap(bodyOf(sent));
        List<WholeRecords> held = new ArrayList<>();
        try {
            WholeRecords next;
            while (held.size() < 100 && (next = WholeRecords.decompress(body, CompressionType.ZSTD)) != null) {
                held.add(next);
            }

            assertThat(held).hasSize(16);
            assertThat(held.stream().map(WholeRecords::bytes).distinct().count())
                    .isEqualTo(16);
            assertThat(validate(sent, DEFAULTS).isRefused()).isFalse();
        } finally {
            held.forEach(WholeRecords::close);
        }
    }

    /** Returns whether no stream was needed. */
    private boolean compare(CompressionType codec, MemoryRecords plain, byte[] body, LogSettings topic, String what)
            throws IOException {
        boolean isWhole;
        try (WholeRecords whole = WholeRecords.decompress(ByteBuffer.wrap(body), codec)) {
            isWhole = whole != null;
            if (whole != null) {
                try (InputStream stream = Compression.of(codec)
                        .build()
                        .wrapForInput(ByteBuffer.wrap(body), RecordBatch.MAGIC_VALUE_V2, buffers)) {
                    assertThat(ByteBuffer.wrap(whole.bytes(), 0, whole.size()))
                            .as(what)
                            .isEqualTo(ByteBuffer.wrap(stream.readAllBytes()));
                }
            }
        }
        assertThat(resultOf(validator, codec, plain, body, topic))
                .as(what)
                .isEqualTo(resultOf(streaming, codec, plain, body, topic));
        return isWhole;
    }

    private List<Object> resultOf(
            BatchValidator validator, CompressionType codec, MemoryRecords plain, byte[] body, LogSettings topic) {
        MemoryRecords sent = TamperedBatch.withBody(plain, body)
                .setShort(TamperedBatch.ATTRIBUTES_AT, codec.id)
                .sealed();
        ValidationBudget budget = ValidationBudget.unbounded();
        ValidatedRecords result = validator.validate(sent, topic, AppendOrigin.CLIENT, NOW, budget);
        if (result.isRefused()) {
            return List.of(result.error(), String.valueOf(result.message()), result.badRecords(), budget.doneBytes());
        }
        RecordBatch stored = result.batch().header();
        int read = 0;
        try (CloseableIterator<Record> consumer = stored.streamingIterator(buffers)) {
            while (consumer.hasNext() && consumer.next().offset() == read) {
                read++;
            }
        }
        assertThat(read).as("records that a consumer reads").isEqualTo(stored.countOrNull());
        ByteBuffer bytes = ByteBuffer.allocate(stored.sizeInBytes());
        stored.writeTo(bytes);
        return List.of(bytes.flip(), budget.doneBytes());
    }

    private static void leaveInArrays(CompressionType codec, byte[] body) {
        WholeRecords whole = WholeRecords.decompress(ByteBuffer.wrap(body), codec);
        if (whole != null) {
            whole.close();
        }
    }

    /** Two records that have exactly this size together. */
    private static MemoryRecords recordsOf(int size, boolean isText) {
        Random random = new Random(size);
        byte[] value = new byte[size];
        random.nextBytes(value);
        if (isText) {
            IntStream.range(0, size).filter(i -> i % 24 > 2).forEach(i -> value[i] = (byte) ('a' + i % 24));
        }
        for (int valueBytes = size; ; ) {
            MemoryRecords records = batch(
                    CompressionType.NONE,
                    new SimpleRecord(NOW, null, bytes("a"), new Header[] {new RecordHeader("h", bytes("v"))}),
                    new SimpleRecord(NOW + 1, bytes("key"), Arrays.copyOf(value, valueBytes)));
            int excess = records.sizeInBytes() - TamperedBatch.RECORDS_AT - size;
            if (excess == 0) {
                return records;
            }
            valueBytes -= excess;
        }
    }

    private static byte[] bodyOf(MemoryRecords records) {
        return Utils.toArray(records.buffer().position(TamperedBatch.RECORDS_AT));
    }
}
