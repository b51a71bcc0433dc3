package io.highwater.broker.replicas.diskwatch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Overwrites and syncs one block of a file that has no name, so a crash leaves nothing behind. For one thread. */
final class DiskProbe {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
    private static final int BLOCK_BYTES = 4096;

    private final Path directory;
    private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    private @Nullable FileChannel file;
    private boolean hasWarned;

    DiskProbe(Path directory) {
        this.directory = directory;
    }

    /** Waits for the disk. An error is an answer too: those that concern logs take their directory offline. */
    void run() {
        try {
            if (file == null) {
                file = FileChannel.open(
                        directory.resolve(".highwater-watch"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
            }
            file.write(block.clear(), 0);
            file.force(false);
        } catch (IOException e) {
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "The disk of log directory {} is not watched while it cannot be written: {}",
                        directory,
                        e.toString());
            }
        }
    }

    void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            LOG.debug("The probe of {} was not closed", directory, e);
        }
    }
}
