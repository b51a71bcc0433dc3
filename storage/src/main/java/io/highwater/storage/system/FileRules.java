package io.highwater.storage.system;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Retry;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/**
 * The differences between the files of Windows and those of other systems. On Windows a directory cannot be opened, and
 * so not synced; a mapped file cannot be cut or deleted; and neither is an open file replaced, nor its directory renamed.
 * A read-only file cannot be deleted there, and another program that reads a file can keep it from being renamed or deleted.
 */
public final class FileRules {
    /** Whether the rules of Windows apply. Tests set the property to follow them on any system. */
    public static final boolean OF_WINDOWS =
            System.getProperty("os.name", "").startsWith("Windows") || Boolean.getBoolean("highwater.files.windows");

    /** For the readers of a closed log to finish, or for a virus scanner. */
    private static final Duration MAX_WAIT_FOR_READERS = Duration.ofSeconds(OF_WINDOWS ? 10 : 0);

    private static final long PAUSE_MS = 10;

    private FileRules() {}

    /**
     * Fsyncs a directory, so that files created, renamed or deleted in it stay so after a crash. Does nothing on Windows.
     *
     * @throws IOException if the disk failed
     */
    public static void syncDirectory(Path directory) throws IOException {
        if (!OF_WINDOWS) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                sync(channel, true);
            }
        }
    }

    /**
     * Writes a file to the disk and waits for it.
     *
     * @throws SyncFailedException whatever the system says: it may have dropped pages that it still shows
     */
    public static void sync(FileChannel file, boolean withMetadata) throws IOException {
        try {
            file.force(withMetadata);
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            throw syncFailed(e);
        }
    }

    /** The exception for a sync that the system has answered with {@code cause}. */
    public static SyncFailedException syncFailed(IOException cause) {
        SyncFailedException failed = new SyncFailedException("a sync failed: " + cause.getMessage());
        failed.initCause(cause);
        return failed;
    }

    /** Renames a file or directory atomically; a file replaces one of that name. On Windows it waits for readers. */
    public static void rename(Path from, Path to) throws IOException {
        whileDenied(() -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE), MAX_WAIT_FOR_READERS);
    }

    /** As {@link Files#deleteIfExists}. On Windows it waits for readers, and also deletes a read-only file. */
    public static boolean deleteIfExists(Path file) throws IOException {
        makeDeletable(file);
        return whileDenied(() -> Files.deleteIfExists(file), MAX_WAIT_FOR_READERS);
    }

    /** On Windows, lets a read-only file be deleted, such as a snapshot of the metadata. */
    public static void makeDeletable(Path file) {
        if (OF_WINDOWS && !Files.isSymbolicLink(file) && !file.toFile().canWrite()) {
            boolean unused = file.toFile().setWritable(true); // the deletion reports a failure
        }
    }

    static <T> T whileDenied(Retry.Call<T> change, Duration maxWait) throws IOException {
        return Retry.every(PAUSE_MS, maxWait.toMillis(), Clock.SYSTEM).call(change, FileRules::mayEndWithReaders);
    }

    /** A deleted file can stay in its directory until its last reader has gone. */
    private static boolean mayEndWithReaders(IOException e) {
        return e instanceof AccessDeniedException
                || e instanceof DirectoryNotEmptyException
                || (e instanceof FileSystemException && SystemError.FILE_IN_USE.causes(e));
    }
}
