package io.highwater.storage.validation;

import static org.apache.kafka.common.record.internal.CompressionType.GZIP;
import static org.apache.kafka.common.record.internal.CompressionType.LZ4;
import static org.apache.kafka.common.record.internal.CompressionType.SNAPPY;
import static org.apache.kafka.common.record.internal.CompressionType.ZSTD;

import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG.Bits;
import net.jpountz.xxhash.XXHashFactory;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyOutputStream;

/**
 * One way in which a client may wrap the records of a batch.
 *
 * @param isUsual whether batches of ordinary sizes must be decompressed without a stream
 */
record Framing(CompressionType codec, String name, boolean isUsual, Writer writer) {
    interface Writer {
        byte[] write(byte[] records) throws IOException;
    }

    private interface Wrapper {
        OutputStream around(OutputStream target) throws IOException;
    }

    static List<Framing> all() {
        List<Framing> all = new ArrayList<>();
        for (CompressionType codec : List.of(GZIP, SNAPPY, LZ4, ZSTD)) {
            all.add(new Framing(codec, "of the Java client", true, records -> ofJava(codec, records)));
            all.add(new Framing(codec, "twice", false, records -> {
                int half = records.length / 2;
                return joined(
                        ofJava(codec, Arrays.copyOf(records, half)),
                        ofJava(codec, Arrays.copyOfRange(records, half, records.length)));
            }));
            all.add(new Framing(
                    codec, "and an empty one", false, in -> joined(ofJava(codec, in), ofJava(codec, new byte[0]))));
            for (int zeros : new int[] {1, 4, 8}) {
                all.add(new Framing(
                        codec, "and " + zeros + " zeros", false, in -> joined(ofJava(codec, in), new byte[zeros])));
            }
        }
        all.add(new Framing(GZIP, "with a file name", false, records -> {
            byte[] plain = ofJava(GZIP, records);
            plain[3] = 8;
            return joined(Arrays.copyOf(plain, 10), new byte[] {'a', 0}, Arrays.copyOfRange(plain, 10, plain.length));
        }));
        all.add(new Framing(SNAPPY, "raw, as of librdkafka", true, Snappy::compress));
        all.add(new Framing(
                SNAPPY, "in small blocks", true, in -> written(in, out -> new SnappyOutputStream(out, 1024))));
        addLz4(all);
        addZstd(all);
        return all;
    }

    private static void addLz4(List<Framing> all) {
        List<Bits> optional = List.of(Bits.CONTENT_SIZE, Bits.CONTENT_CHECKSUM, Bits.BLOCK_CHECKSUM);
        for (int set = 0; set < 1 << optional.size(); set++) {
            List<Bits> bits = new ArrayList<>(List.of(Bits.BLOCK_INDEPENDENCE));
            for (int i = 0; i < optional.size(); i++) {
                if ((set >> i & 1) == 1) {
                    bits.add(optional.get(i));
                }
            }
            all.add(new Framing(
                    LZ4,
                    bits.toString(),
                    !bits.contains(Bits.BLOCK_CHECKSUM),
                    in -> lz4(in, BLOCKSIZE.SIZE_64KB, bits.toArray(Bits[]::new))));
        }
        all.add(new Framing(
                LZ4, "in large blocks", false, in -> lz4(in, BLOCKSIZE.SIZE_256KB, Bits.BLOCK_INDEPENDENCE)));
        all.add(new Framing(LZ4, "in dependent blocks", false, records -> {
            byte[] frame = ofJava(LZ4, records);
            frame[4] = 0x40;
            frame[6] = (byte) (XXHashFactory.safeInstance().hash32().hash(frame, 4, 2, 0) >> 8);
            return frame;
        }));
        all.add(new Framing(LZ4, "after a block of no bytes", false, records -> {
            byte[] frame = ofJava(LZ4, records);
            return joined(
                    Arrays.copyOf(frame, 7), new byte[] {1, 0, 0, 0, 0}, Arrays.copyOfRange(frame, 7, frame.length));
        }));
    }

    private static void addZstd(List<Framing> all) {
        for (boolean size : new boolean[] {false, true}) {
            for (boolean checksum : new boolean[] {false, true}) {
                all.add(new Framing(ZSTD, "with size " + size + ", checksum " + checksum, true, records -> {
                    try (ZstdCompressCtx context = new ZstdCompressCtx()) {
                        return context.setContentSize(size)
                                .setChecksum(checksum)
                                .compress(records);
                    }
                }));
            }
        }
        all.add(new Framing(ZSTD, "streamed without a flush", true, in -> written(in, ZstdOutputStream::new)));
        all.add(new Framing(ZSTD, "after a skippable frame", false, records -> {
            return joined(new byte[] {0x50, 0x2a, 0x4d, 0x18, 1, 0, 0, 0, 7}, ofJava(ZSTD, records));
        }));
        // 1 KiB, which is less than most blocks; the stream's limit; and the next size.
        for (int window : new int[] {0, 17 << 3, (17 << 3) + 1}) {
            all.add(new Framing(ZSTD, "with the window " + window, false, records -> {
                byte[] frame = ofJava(ZSTD, records);
                frame[5] = (byte) window;
                return frame;
            }));
        }
    }

    @Override
    public String toString() {
        return codec + " " + name;
    }

    private static byte[] ofJava(CompressionType codec, byte[] records) throws IOException {
        ByteBufferOutputStream output = new ByteBufferOutputStream(1024);
        try (OutputStream out = Compression.of(codec).build().wrapForOutput(output, RecordBatch.MAGIC_VALUE_V2)) {
            out.write(records);
        }
        return Utils.toArray(output.buffer().flip());
    }

    private static byte[] lz4(byte[] records, BLOCKSIZE blocks, Bits... bits) throws IOException {
        return written(records, out -> new LZ4FrameOutputStream(out, blocks, records.length, bits));
    }

    private static byte[] written(byte[] records, Wrapper wrapper) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try (OutputStream out = wrapper.around(output)) {
            out.write(records);
        }
        return output.toByteArray();
    }

    private static byte[] joined(byte[]... parts) {
        ByteBuffer all = ByteBuffer.allocate(
                Arrays.stream(parts).mapToInt(part -> part.length).sum());
        Arrays.stream(parts).forEach(all::put);
        return all.array();
    }
}
