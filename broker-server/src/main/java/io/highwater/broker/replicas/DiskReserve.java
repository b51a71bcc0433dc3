package io.highwater.broker.replicas;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves space in a log directory with a file of zeros. When the disk is full, this file is deleted, so that there is
 * space for the metadata log, checkpoints, renamed directories and the next start. Records are then refused until there
 * is enough free space again. Any thread.
 */
public final class DiskReserve {
    static final String FILE_NAME = ".highwater-headroom";

    /** The reserved space; on a small disk it is its size divided by {@link #SMALL_DISK_PARTS}. */
    static final int SIZE_BYTES = 8 << 20;

    static final int SMALL_DISK_PARTS = 8;

    /** With less free space than this, the disk counts as full, even if no write has failed yet. */
    static final long LEAST_FREE_BYTES = 1 << 20;

    /** The free space, in addition to the reserved space, that is needed before records are accepted again. */
    static final long ROOM_AGAIN_BYTES = 4 << 20;

    static final long LOOK_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);

    private final Path directory;
    private final Path file;
    private final Disk disk;
    private final int sizeBytes;
    private volatile boolean givenUp;

    /** Guarded by this. */
    private boolean held;

    /** The properties of the disk. */
    interface Disk {
        /** Bytes that can still be written. */
        long freeBytes() throws IOException;

        /** Size of the whole disk. */
        long totalBytes() throws IOException;
    }

    /**
     * Reserves nothing yet. Records are refused from the start if there is not enough space to reserve. Otherwise each
     * restart on a full disk would use a part of the space that the previous process had reserved, until no start is
     * possible.
     *
     * @throws IOException if the disk cannot be asked
     */
    DiskReserve(Path directory, Disk disk) throws IOException {
        this.directory = directory;
        this.file = directory.resolve(FILE_NAME);
        this.disk = disk;
        this.sizeBytes = (int) Math.min(SIZE_BYTES, disk.totalBytes() / SMALL_DISK_PARTS);
        long ofKilledProcess = Files.exists(file) ? Files.size(file) : 0;
        if (disk.freeBytes() + ofKilledProcess < sizeBytes + LEAST_FREE_BYTES) {
            giveUp();
        }
    }

    /** Deletes the file of a killed process, so that there is space for this start. */
    public static void releaseLeftover(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(FILE_NAME));
        } catch (IOException e) {
            LOG.warn("cannot free the reserved space in {}: {}", directory, e.toString());
        }
    }

    /** What {@link #releaseLeftover} would free. */
    public static long leftoverBytes(Path directory) {
        return directory.resolve(FILE_NAME).toFile().length();
    }

    /** Whether records are refused. Hot. */
    boolean isGivenUp() {
        return givenUp;
    }

    /** The disk is full. */
    synchronized void giveUp() {
        if (givenUp) {
            return;
        }
        givenUp = true;
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot free the reserved space in {}: {}", directory, e.toString());
        }
        LOG.error(
                "Log directory {} is full: records are refused until {} bytes are free",
                directory,
                sizeBytes + ROOM_AGAIN_BYTES);
    }

    /**
     * Checks the disk. To be called regularly.
     *
     * @throws IOException if it cannot be checked, or the file cannot be written
     */
    synchronized void look() throws IOException {
        long free = disk.freeBytes();
        if (givenUp) {
            if (free >= sizeBytes + ROOM_AGAIN_BYTES) {
                hold();
                givenUp = false;
                LOG.info("Log directory {} has enough free space again", directory);
            }
        } else if (free < LEAST_FREE_BYTES) {
            giveUp();
        } else if (!held) {
            hold();
        }
    }

    /** Deletes the file at a clean shutdown, because Kafka does not know it. */
    synchronized void end() throws IOException {
        Files.deleteIfExists(file);
    }

    private void hold() throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(1 << 16);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.truncate(sizeBytes); // the file of a killed process
            for (int at = 0; at < sizeBytes; ) {
                zeros.clear().limit(Math.min(zeros.capacity(), sizeBytes - at));
                at += channel.write(zeros, at);
            }
        }
        held = true;
    }
}
