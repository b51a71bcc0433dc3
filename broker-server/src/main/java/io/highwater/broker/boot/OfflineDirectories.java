package io.highwater.broker.boot;

import io.highwater.broker.replicas.DiskReserve;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.format.NodeFormat;
import io.highwater.storage.dir.DirectoryIdentity;
import io.highwater.storage.dir.KnownDirectories;
import io.highwater.storage.dir.LogDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The log directories without which a node starts, because it cannot use them. Never that of the metadata log, nor any
 * at a first start: the start refuses these, or formats them if they are only missing. Blocks on the disks.
 *
 * @param usable the settings without them
 * @param causes a sentence for each
 */
public record OfflineDirectories(NodeSettings usable, Map<Path, String> causes) {
    private static final String IF_NEW =
            " (if its data are lost or the disk is new, run highwater format -c FILE --ignore-formatted)";

    /** How much the operator has said that a directory without data is new. */
    private enum Purpose {
        START,
        /** It may be part of each start, so a missing directory can still be a volume that was left out. */
        START_WITH_FORMAT,
        FORMAT
    }

    /**
     * Looks at each directory for a start, and leaves it as it is.
     *
     * @param formats whether new directories are formatted before the start
     * @throws StartRefusedException if none of several is left
     */
    public static OfflineDirectories of(NodeSettings settings, boolean formats) {
        return of(settings, formats ? Purpose.START_WITH_FORMAT : Purpose.START);
    }

    /** The same for the command {@code format}, which takes a missing directory as new unless its disk is not mounted. */
    public static OfflineDirectories forFormat(NodeSettings settings) {
        return of(settings, Purpose.FORMAT);
    }

    private static OfflineDirectories of(NodeSettings settings, Purpose purpose) {
        List<Path> all = settings.logDirectories();
        Map<Path, String> causes = new LinkedHashMap<>();
        if (all.size() > 1 && isFormatted(settings.metadataLogDirectory())) {
            KnownDirectories known = new KnownDirectories(settings.metadataLogDirectory());
            for (Path directory : all) {
                if (!directory.equals(settings.metadataLogDirectory())) {
                    whyUnusable(directory, known, settings, purpose).ifPresent(cause -> causes.put(directory, cause));
                }
            }
        }
        List<Path> usable =
                all.stream().filter(each -> !causes.containsKey(each)).toList();
        if (usable.isEmpty() && !causes.isEmpty()) {
            throw new StartRefusedException("no log directory is left: " + String.join("; ", causes.values()));
        }
        return new OfflineDirectories(settings.withLogDirectories(usable), causes);
    }

    /** For each directory the cause, the effect and the remedy. */
    public List<String> sentences() {
        return causes.values().stream()
                .map(cause -> cause + ". The node runs without it, and its replicas are offline. Repair it and restart;"
                        + " if it is lost, take it out of log.dirs, and what other brokers have is copied again")
                .toList();
    }

    /** The start has formatted and locked the usable directories. */
    void remember() throws IOException {
        new KnownDirectories(usable.metadataLogDirectory()).update(usable.logDirectories(), causes.keySet());
    }

    private static Optional<String> whyUnusable(
            Path directory, KnownDirectories known, NodeSettings settings, Purpose purpose) {
        Optional<String> cause = DirectoryRights.finding(directory)
                .or(() -> Optional.ofNullable(
                        DiskRoom.finding(directory, DiskRoom.LEAST_BYTES - DiskReserve.leftoverBytes(directory))));
        String mountPoint = known.formerMountPoint(directory);
        try {
            if (cause.isPresent()) {
                return cause;
            } else if (!Files.notExists(directory.resolve(DirectoryIdentity.FILE_NAME))) {
                tryDevice(directory);
            } else if (mountPoint != null) {
                return whyNotNew(directory, mountPoint, settings, purpose)
                        .map(what -> "the log directory " + directory + " " + what);
            }
            return Optional.empty();
        } catch (IOException | UncheckedIOException e) {
            return Optional.of("the log directory " + directory + " cannot be used: " + Reason.of(e));
        }
    }

    private static void tryDevice(Path directory) throws IOException {
        try (InputStream identity = Files.newInputStream(directory.resolve(DirectoryIdentity.FILE_NAME));
                Stream<Path> entries = Files.list(directory)) {
            long unused = identity.read() + entries.count();
        }
        if (DiskRoom.finding(directory, DiskRoom.LEAST_BYTES) == null) { // otherwise the start frees room first
            LogDirectory.probe(directory);
        }
    }

    /**
     * A new disk is mounted where the old one was, or below. For a start it must also have the directory, or nothing
     * at all.
     */
    private static Optional<String> whyNotNew(Path directory, String mountPoint, NodeSettings settings, Purpose purpose)
            throws IOException {
        Path existing = DirectoryRights.nearestExisting(directory);
        String now = KnownDirectories.mountPointOf(existing);
        if (!Path.of(now).startsWith(mountPoint)) {
            return Optional.of(
                    "was on a disk at " + mountPoint + ", which is not mounted there (mount it; to use the disk at "
                            + now + " instead, run highwater format -c FILE without other options)");
        }
        if (purpose == Purpose.FORMAT) {
            return Optional.empty();
        }
        if (!now.equals(mountPoint) && purpose == Purpose.START) {
            return Optional.of("is on another disk, mounted at " + now + IF_NEW);
        }
        boolean isEmpty;
        try (Stream<Path> entries = Files.list(existing)) {
            isEmpty = entries.allMatch(entry -> entry.endsWith("lost+found"));
        }
        boolean isBareDisk = isEmpty && existing.toRealPath().toString().equals(now);
        if (!isBareDisk && !existing.equals(directory)) {
            return Optional.of("is missing" + IF_NEW);
        }
        boolean formats = purpose == Purpose.START_WITH_FORMAT || NodeFormat.formatsAtStart(settings);
        return isEmpty && !formats ? Optional.of("is empty" + IF_NEW) : Optional.empty();
    }

    private static boolean isFormatted(Path directory) {
        return Files.exists(directory.resolve(DirectoryIdentity.FILE_NAME));
    }
}
