package io.highwater.tiering.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells a store that is new from one that has vanished or is not mounted. The folder {@code .uploads} marks a
 * directory as a store. After it was seen once, it is never created again. A file on the broker's own disk carries
 * that knowledge over a restart.
 */
final class DirectoryRoot {
    static final String UPLOADS = ".uploads";

    /** A topic's name and id. Other entries can be in a mount point without its mount. */
    private static final Pattern TOPIC_FOLDER = Pattern.compile(".+-[\\w-]{22}");

    private static final Pattern BACKUP_FOLDER = Pattern.compile("data-[0-9a-f]{8}");

    private final Path path;
    private final @Nullable Path usageFile;
    private final boolean recordsUsage;
    private final boolean isForBackups;
    private volatile boolean seen;

    DirectoryRoot(Path path, @Nullable Path usageFile, boolean recordsUsage) {
        this(path, usageFile, recordsUsage, false);
    }

    DirectoryRoot(Path path, @Nullable Path usageFile, boolean recordsUsage, boolean isForBackups) {
        this.isForBackups = isForBackups;
        this.recordsUsage = recordsUsage;
        this.path = path;
        this.usageFile = usageFile;
    }

    Path path() {
        return path;
    }

    Path uploads() {
        return path.resolve(UPLOADS);
    }

    /** Of a new file. A backup has all credentials, so only its owner and group may read it. */
    FileAttribute<?>[] fileAttributes() {
        return isForBackups
                        && path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-rw----"))
                }
                : new FileAttribute<?>[0];
    }

    /** Whether this broker has no sign of its own that the store was used. */
    boolean isNew() throws IOException {
        return !Files.isDirectory(uploads()) && !wasUsed();
    }

    /** The root if it exists, else the closest of its parents that does. */
    Path nearestExisting() {
        Path existing = path;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return existing;
    }

    /** Before a write: creates a store that neither this broker nor another has used. */
    void createOrCheck(ClusterHistory history) throws IOException {
        if (isNew() && !history.hasCopied()) {
            create();
        }
        checkForChange();
    }

    /** As {@link #check}, and gives a copy its folder for uploads. */
    void checkForChange() throws IOException {
        if (isCopyOfBackups()) {
            create();
        }
        check();
    }

    /** Fails unless the store is there. A directory that another plug-in has filled is adopted. */
    void check() throws IOException {
        boolean wasUsed = wasUsed(); // first, because another thread may be adopting the directory
        if (!Files.isDirectory(uploads()) && !isCopyOfBackups()) {
            if (wasUsed) {
                throw new IOException("the store " + path
                        + " has vanished, is not mounted, cannot be read, or is not the one used before: " + uploads()
                        + " is missing. If the store was replaced on purpose, create that directory");
            }
            if (!has(TOPIC_FOLDER)) {
                throw new IOException("the store " + path
                        + " is missing or has no objects: it may not be mounted, or is mistyped. If it is new on purpose, create "
                        + uploads());
            }
            create();
        }
        if (!seen) {
            remember();
        }
    }

    private void create() throws IOException {
        Path existing = nearestExisting();
        Files.createDirectories(uploads());
        for (Path changed = path; changed != null && changed.startsWith(existing); changed = changed.getParent()) {
            StoreFiles.syncDirectory(changed);
        }
    }

    /** A copy often lacks the hidden, empty folder, and may be on a read-only disk. */
    private boolean isCopyOfBackups() throws IOException {
        return isForBackups && !Files.isDirectory(uploads()) && has(BACKUP_FOLDER);
    }

    private boolean has(Pattern name) throws IOException {
        if (!Files.isDirectory(path)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.anyMatch(
                    entry -> name.matcher(entry.getFileName().toString()).matches());
        }
    }

    private boolean wasUsed() throws IOException {
        return seen || (usageFile != null && Files.exists(usageFile)); // another path may be mistyped
    }

    private boolean isRecorded() throws IOException {
        return usageFile != null
                && Files.exists(usageFile)
                && Arrays.equals(Files.readAllBytes(usageFile), (path + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private synchronized void remember() throws IOException {
        Path folder = usageFile == null ? null : usageFile.getParent();
        // A log directory that has failed must not stop the store.
        if (recordsUsage && usageFile != null && folder != null && Files.isWritable(folder) && !isRecorded()) {
            Files.writeString(
                    usageFile,
                    path + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
            StoreFiles.syncDirectory(folder);
        }
        seen = true;
    }
}
