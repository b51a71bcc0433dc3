package io.highwater.controlplane.quorum;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code .highwater-flushed}: how far a controller's metadata log was flushed. Records before that may have been
 * committed, so bad or missing bytes there are damage, and not a write that a crash has interrupted. It is overwritten in
 * place after each flush of the log, but not flushed with it: an older value is only less strict.
 */
final class FlushedEnd implements Closeable {
    static final String FILE = ".highwater-flushed";

    private static final Logger LOG = LoggerFactory.getLogger(FlushedEnd.class);
    private static final int VALUE_BYTES = Integer.BYTES + Long.BYTES;
    private static final int SIZE_BYTES = VALUE_BYTES + Integer.BYTES;

    private final FileChannel file;

    FlushedEnd(Path directory) throws IOException {
        this.file = FileChannel.open(directory.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        file.truncate(SIZE_BYTES);
    }

    /** Empty if it is not known. */
    static Optional<LogEnd> read(Path directory) throws IOException {
        Path path = directory.resolve(FILE);
        if (Files.notExists(path) || Files.size(path) == 0) {
            return Optional.empty();
        }
        if (Files.size(path) == SIZE_BYTES) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path));
            if (bytes.getInt(VALUE_BYTES) == checksum(bytes)) {
                return Optional.of(new LogEnd(bytes.getInt(), bytes.getLong()));
            }
        }
        LOG.warn("{} is damaged, so a metadata log that has lost its end cannot be recognized at this start", path);

        return Optional.empty();
    }

    void write(LogEnd end) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SIZE_BYTES).putInt(end.epoch()).putLong(end.offset());
        bytes.putInt(checksum(bytes)).flip();
        while (bytes.hasRemaining()) {
            file.write(bytes, bytes.position());
        }
    }

    void force() throws IOException {
        file.force(false);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C sum = new CRC32C();
        sum.update(bytes.slice(0, VALUE_BYTES));
        return (int) sum.getValue();
    }
}
