package io.highwater.broker.fuzz;

import static io.highwater.broker.fuzz.SampleBatches.TIME_MS;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.storage.codec.WholeRecords;
import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.log.FetchedRecords;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.ValidatedRecords;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.validation.BatchValidator;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.xerial.snappy.Snappy;

/** Batches from producers and from leaders. */
final class BatchParsers {
    private static final int CODEC_AT = 22;
    private static final int CODEC_MASK = 0x07;

    private static final List<CompressionType> CODECS = List.of(CompressionType.values());

    /** Their number has no common divisor with that of the codecs, so that the variants give each pair. */
    private static final List<LogSettings> TOPICS = Stream.of(
                    Map.<String, String>of(),
                    Map.of("compression.type", "uncompressed", "max.message.bytes", "1000"),
                    Map.of("compression.type", "lz4", "message.timestamp.type", "LogAppendTime"),
                    Map.of("cleanup.policy", "compact", "message.timestamp.before.max.ms", "1000"))
            .map(settings -> LogSettings.of(TopicDefinition.SETTINGS, settings))
            .toList();

    private static final BatchValidator VALIDATOR = new BatchValidator();
    private static final BufferSupplier BUFFERS = BufferSupplier.create();

    /** An LZ4 frame may ask for two blocks of 4 MiB. */
    private static final int CODEC_BYTES = 9 << 20;

    private BatchParsers() {}

    /** The variant is the topic. */
    static Parser produced() {
        List<Input> seeds = new ArrayList<>();
        for (int variant = 0; variant < CODECS.size() * TOPICS.size(); variant++) {
            seeds.add(new Input(variant, batch(CODECS.get(variant % CODECS.size()))));
        }
        return Parser.of("BatchValidator", seeds, input -> validate(SampleBatches.mended(input), input))
                .allocating(CODEC_BYTES, 128);
    }

    /** Compresses the records itself: a fuzzer hardly ever changes them through a codec. */
    static Parser compressedRecords() {
        List<Input> seeds = CODECS.stream()
                .map(codec -> new Input(codec.id, batch(CompressionType.NONE)))
                .toList();
        return Parser.of("BatchValidator behind a codec", seeds, input -> {
                    ByteBuffer plain = ByteBuffer.wrap(input.bytes());
                    if (plain.limit() < BatchHeader.SIZE) {
                        return false;
                    }
                    byte[] records = new byte[plain.limit() - BatchHeader.SIZE];
                    plain.get(BatchHeader.SIZE, records);
                    CompressionType codec = input.among(CODECS);
                    byte[] compressed = SampleBatches.compressed(records, codec);
                    ByteBuffer batch = ByteBuffer.allocate(BatchHeader.SIZE + compressed.length)
                            .put(plain.limit(BatchHeader.SIZE))
                            .put(compressed);
                    batch.putInt(Records.SIZE_OFFSET, batch.limit() - Records.LOG_OVERHEAD);
                    batch.put(CODEC_AT, (byte) ((batch.get(CODEC_AT) & ~CODEC_MASK) | codec.id));
                    return validate(SampleBatches.mended(batch.array()), input);
                })
                .allocating(1 << 20, 128);
    }

    /** What is decompressed at once must be what Kafka's stream gives. The variant is the codec. */
    static Parser wholeRecords() throws IOException {
        List<CompressionType> codecs = CODECS.subList(1, CODECS.size());
        byte[] plain = SampleBatches.joined(SampleBatches.batches());
        List<Input> seeds = new ArrayList<>();
        for (CompressionType codec : codecs) {
            seeds.add(new Input(codecs.indexOf(codec), SampleBatches.compressed(plain, codec)));
        }
        seeds.add(new Input(codecs.indexOf(CompressionType.SNAPPY), Snappy.compress(plain)));
        seeds.add(new Input(codecs.indexOf(CompressionType.ZSTD), Zstd.compress(plain)));
        return Parser.of("WholeRecords", seeds, input -> {
                    CompressionType codec = input.among(codecs);
                    try (WholeRecords whole = WholeRecords.decompress(ByteBuffer.wrap(input.bytes()), codec)) {
                        if (whole != null) {
                            assertThat(ByteBuffer.wrap(whole.bytes(), 0, whole.size()))
                                    .isEqualTo(streamed(input.bytes(), codec));
                        }
                        return whole != null;
                    }
                })
                .allocating(1 << 20, 128);
    }

    private static ByteBuffer streamed(byte[] compressed, CompressionType codec) {
        try (InputStream stream = Compression.of(codec)
                .build()
                .wrapForInput(ByteBuffer.wrap(compressed), RecordBatch.MAGIC_VALUE_V2, BUFFERS)) {
            return ByteBuffer.wrap(stream.readAllBytes());
        } catch (IOException | RuntimeException e) {
            throw new AssertionError("Kafka's stream refuses what was decompressed at once", e);
        }
    }

    static Parser fetched() {
        return Parser.of("FetchedRecords", SampleBatches.segments(), input -> {
            FetchedRecords fetched =
                    FetchedRecords.of(MemoryRecords.readableRecords(ByteBuffer.wrap(SampleBatches.mended(input))), 1);
            var unused = fetched.hasGapsFrom(0);
            return fetched.whyCorrupt() == null;
        });
    }

    /** Kafka's consumer must be able to read what is accepted. */
    private static boolean validate(byte[] batch, Input input) {
        ValidatedRecords result = VALIDATOR.validate(
                MemoryRecords.readableRecords(ByteBuffer.wrap(batch)),
                input.among(TOPICS),
                AppendOrigin.CLIENT,
                TIME_MS,
                ValidationBudget.ofRequest(batch.length));
        if (result.isRefused()) {
            return false;
        }
        RecordBatch stored = result.batch().header();
        stored.ensureValid();
        long next = 0;
        try (CloseableIterator<Record> records = stored.streamingIterator(BUFFERS)) {
            while (records.hasNext() && records.next().offset() == next) {
                next++;
            }
        }
        assertThat(next).as("records in sequence").isEqualTo(stored.nextOffset());
        return true;
    }

    private static byte[] batch(CompressionType codec) {
        return SampleBatches.joined(List.of(MemoryRecords.withIdempotentRecords(
                Compression.of(codec).build(), 7, (short) 0, 0, SampleBatches.records(0))));
    }
}
