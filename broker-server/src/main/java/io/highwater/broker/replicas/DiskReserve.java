package io.highwater.broker.replicas;

import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.dir.DiskContents;
import io.highwater.storage.dir.DiskSpace;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a log directory has room for records. As its disk fills, the {@link AsideFiles} go first. When it is
 * full, a reserve file of zeros is deleted, so that there is space for the metadata log, checkpoints, renamed directories
 * and the next start. Records are then refused until there is enough free space again. Any thread.
 *
 * <p>This protects the metadata log only from this node's records. Freed space belongs to everybody, so another program
 * can take it first, however small the steps are in which it is freed.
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

    /** While the disk is full, its files are counted again after so many looks. */
    private static final int LOOKS_PER_COUNT = 60;

    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);

    private final Path directory;
    private final Path file;
    private final Disk disk;
    private final int sizeBytes;
    private final AsideFiles aside;
    private final AtomicInteger looksWhileFull = new AtomicInteger();
    private volatile boolean givenUp;
    private volatile boolean isShort;
    private volatile List<String> contents = List.of();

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
    DiskReserve(Path directory, Disk disk, AsideFiles aside) throws IOException {
        this.aside = aside;
        this.directory = directory;
        this.file = directory.resolve(FILE_NAME);
        this.disk = disk;
        this.sizeBytes = (int) Math.min(SIZE_BYTES, disk.totalBytes() / SMALL_DISK_PARTS);
        try {
            aside.expire();
        } catch (IOException e) {
            warnOfAside(directory, e);
        }
        long ofKilledProcess = Files.exists(file) ? Files.size(file) : 0;
        if (disk.freeBytes() + ofKilledProcess < sizeBytes + LEAST_FREE_BYTES) {
            giveUp();
        }
    }

    /** Deletes the file of a killed process and what is kept aside, so that there is space for this start on a full disk. */
    public static void releaseLeftover(Path directory) {
        try {
            FileRules.deleteIfExists(directory.resolve(FILE_NAME));
        } catch (IOException e) {
            LOG.warn("cannot free the reserved space in {}: {}", directory, e.toString());
        }
        try {
            AsideFiles.leftIn(directory).giveWay();
        } catch (IOException e) {
            warnOfAside(directory, e);
        }
    }

    private static void warnOfAside(Path directory, IOException cause) {
        LOG.warn("cannot delete files that are kept aside in {}: {}", directory, cause.toString());
    }

    /** What {@link #releaseLeftover} would free. */
    public static long leftoverBytes(Path directory) {
        long reservedBytes = directory.resolve(FILE_NAME).toFile().length();
        try {
            return reservedBytes + AsideFiles.leftIn(directory).sizeBytes();
        } catch (IOException e) {
            return reservedBytes; // what cannot be listed cannot be deleted
        }
    }

    /** What fills the disk, as {@link DiskContents} says it; empty unless records are refused. */
    List<String> contents() {
        return givenUp ? contents : List.of();
    }

    /** Whether records are refused. Hot. */
    boolean isGivenUp() {
        return givenUp;
    }

    /** Whether the last look has found no {@linkplain DiskSpace#spareBytes spare room}. */
    boolean isShort() {
        return isShort;
    }

    /** The disk is full. */
    synchronized void giveUp() {
        if (givenUp) {
            return;
        }
        looksWhileFull.set(0);
        givenUp = true;
        try {
            FileRules.deleteIfExists(file);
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
    void look() throws IOException {
        // Deleting takes long, and a writer that calls giveUp must not wait for it.
        try {
            aside.giveWay();
        } catch (IOException e) {
            warnOfAside(directory, e);
        }
        decide();
        isShort = new DiskSpace(disk.freeBytes(), disk.totalBytes()).spareBytes() < 0;
    }

    /** Updates the {@link #contents}, which may take long. To be called after each {@link #look} at a full disk. */
    void count() throws IOException {
        if (givenUp && looksWhileFull.getAndIncrement() % LOOKS_PER_COUNT == 0) {
            contents = DiskContents.of(directory, new DiskSpace(disk.freeBytes(), disk.totalBytes()));
        }
    }

    private synchronized void decide() throws IOException {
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
        FileRules.deleteIfExists(file);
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
