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

    /**
     * Looks at each directory, and leaves it as it is.
     *
     * @param formats whether the operator asks for a format, which takes a missing or empty directory as new unless its
     *     disk is not mounted
     * @throws StartRefusedException if none of several is left
     */
    public static OfflineDirectories of(NodeSettings settings, boolean formats) {
        List<Path> all = settings.logDirectories();
        Map<Path, String> causes = new LinkedHashMap<>();
        if (all.size() > 1 && isFormatted(settings.metadataLogDirectory())) {
            KnownDirectories known = new KnownDirectories(settings.metadataLogDirectory());
            for (Path directory : all) {
                if (!directory.equals(settings.metadataLogDirectory())) {
                    whyUnusable(directory, known, settings, formats).ifPresent(cause -> causes.put(directory, cause));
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
            Path directory, KnownDirectories known, NodeSettings settings, boolean formats) {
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
                return whyNotNew(directory, mountPoint, settings, formats)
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
     * A new disk is mounted where the old one was, or below. Without a format it must also have the directory, or nothing
     * at all.
     */
    private static Optional<String> whyNotNew(Path directory, String mountPoint, NodeSettings settings, boolean formats)
            throws IOException {
        Path existing = DirectoryRights.nearestExisting(directory);
        String now = KnownDirectories.mountPointOf(existing);
        if (!Path.of(now).startsWith(mountPoint)) {
            return Optional.of("was on a disk at " + mountPoint + ", which is not mounted there (to use the disk at "
                    + now + " instead, run highwater format -c FILE without other options)");
        }
        if (formats) {
            return Optional.empty();
        }
        if (!now.equals(mountPoint)) {
            return Optional.of("is on another disk, mounted at " + now + IF_NEW);
        }
        boolean isEmpty;
        try (Stream<Path> entries = Files.list(existing)) {
            isEmpty = entries.allMatch(entry -> entry.endsWith("lost+found"));
        }
        boolean isBareDisk = isEmpty && existing.toRealPath().toString().equals(mountPoint);
        if (!isBareDisk && !existing.equals(directory)) {
            return Optional.of("is missing" + IF_NEW);
        }
        return isEmpty && !NodeFormat.formatsAtStart(settings) ? Optional.of("is empty" + IF_NEW) : Optional.empty();
    }

    private static boolean isFormatted(Path directory) {
        return Files.exists(directory.resolve(DirectoryIdentity.FILE_NAME));
    }
}
