package io.highwater.storage.producer;

import io.highwater.storage.system.FileBytes;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.utils.internals.Crc32C;

/**
 * Reads and writes {@code .snapshot} files, version 1: version, checksum of the bytes behind it, number of producers,
 * and 46 bytes for each producer, with its last batch only.
 */
final class ProducerSnapshot {
    static final short VERSION = 1;
    static final int HEADER_BYTES = 10;
    static final int ENTRY_BYTES = 46;

    private static final int CRC_AT = 2;
    private static final int CHECKED_FROM = 6;

    private ProducerSnapshot() {}

    /** The file is not a complete valid snapshot. */
    static final class CorruptSnapshotException extends IOException {
        private static final long serialVersionUID = 1L;

        CorruptSnapshotException(Path file, String problem) {
            super(file + " is not a usable producer snapshot: " + problem);
        }
    }

    /** Writes without a temporary file: the checksum shows whether a file is complete. */
    static void write(Path file, Collection<ProducerState> producers, boolean fsync) throws IOException {
        ByteBuffer bytes = format(producers);
        try (FileChannel channel = open(file)) {
            write(channel, bytes);
            if (fsync) {
                channel.force(true);
            }
        } catch (IOException e) {
            deleteQuietly(file, e);
            throw e;
        }
    }

    static FileChannel open(Path file) throws IOException {
        return FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
    }

    static void write(FileChannel channel, ByteBuffer bytes) throws IOException {
        FileBytes.write(channel, bytes);
    }

    private static void deleteQuietly(Path file, IOException cause) {
        try {
            FileRules.deleteIfExists(file);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    static ByteBuffer format(Collection<ProducerState> producers) {
        return withChecksum(formatUnchecked(producers));
    }

    /** The content of the file, without the checksum. */
    static ByteBuffer formatUnchecked(Collection<ProducerState> producers) {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + producers.size() * ENTRY_BYTES);
        bytes.putShort(VERSION).putInt(0).putInt(producers.size());
        for (ProducerState producer : producers) {
            AppendedBatch last = producer.last();
            bytes.putLong(producer.producerId)
                    .putShort(producer.epoch)
                    .putInt(producer.lastSequence())
                    .putLong(last == null ? ProducerState.NONE : last.lastOffset())
                    .putInt(last == null ? 0 : last.offsetDelta())
                    .putLong(producer.lastTimestampMs)
                    .putInt(producer.coordinatorEpoch)
                    .putLong(producer.transactionFirstOffset);
        }
        return bytes.flip();
    }

    /** Adds the checksum to the result of {@link #formatUnchecked}; returns the same buffer. */
    static ByteBuffer withChecksum(ByteBuffer bytes) {
        bytes.putInt(CRC_AT, (int) Crc32C.compute(bytes, CHECKED_FROM, bytes.limit() - CHECKED_FROM));
        return bytes;
    }

    static List<ProducerState> read(Path file) throws IOException {
        return parse(file, ByteBuffer.wrap(FileBytes.readAll(file)));
    }

    /** @param file for messages */
    static List<ProducerState> parse(Path file, ByteBuffer content) throws CorruptSnapshotException {
        ByteBuffer bytes = content.slice();
        if (bytes.remaining() < HEADER_BYTES) {
            throw new CorruptSnapshotException(file, "it has only " + bytes.remaining() + " bytes");
        }
        short version = bytes.getShort();
        int crc = bytes.getInt();
        int count = bytes.getInt();
        if (version != VERSION) {
            throw new CorruptSnapshotException(file, "version " + version);
        }
        if (crc != (int) Crc32C.compute(bytes.duplicate().clear(), CHECKED_FROM, bytes.limit() - CHECKED_FROM)) {
            throw new CorruptSnapshotException(file, "its checksum does not match");
        }
        if (count < 0 || (long) count * ENTRY_BYTES != bytes.remaining()) {
            throw new CorruptSnapshotException(file, count + " producers in " + bytes.remaining() + " bytes");
        }
        List<ProducerState> producers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            producers.add(readEntry(bytes));
        }
        return producers;
    }

    private static ProducerState readEntry(ByteBuffer bytes) {
        ProducerState producer = new ProducerState(bytes.getLong());
        producer.epoch = bytes.getShort();
        int lastSequence = bytes.getInt();
        long lastOffset = bytes.getLong();
        int offsetDelta = bytes.getInt();
        producer.lastTimestampMs = bytes.getLong();
        producer.coordinatorEpoch = bytes.getInt();
        producer.transactionFirstOffset = Math.max(ProducerState.NONE, bytes.getLong());
        if (lastOffset >= 0) {
            producer.add(
                    producer.epoch, new AppendedBatch(lastSequence, lastOffset, offsetDelta, producer.lastTimestampMs));
        }
        return producer;
    }
}
