package io.highwater.controlplane.format;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks what a log directory contains, whether it is formatted or not. Blocks on the disk. */
final class DirectoryContent {
    /** The directory of the metadata log, by its name in the metadata log's directory. */
    static final String METADATA_LOG = "__cluster_metadata-0";

    /** The first metadata, as Kafka 3 wrote them. */
    private static final String FORMER_FIRST_SNAPSHOT = "bootstrap.checkpoint";

    /** The files that formatting creates in the metadata log, also incomplete ones. */
    private static final Pattern FIRST_SNAPSHOT = Pattern.compile("0{20}-0{10}\\.checkpoint.*");

    private static final Pattern PARTITION = Pattern.compile("\\S+-\\d+(\\.\\S+-(delete|stray|future))?");
    private static final Pattern CHECKPOINT = Pattern.compile(".+-checkpoint|\\.kafka_cleanshutdown");

    private DirectoryContent() {}

    /**
     * Whether a broker or controller has stored anything here. Files of an interrupted formatting do not count.
     */
    static boolean holdsData(Path directory) {
        return list(directory).stream().anyMatch(DirectoryContent::isData);
    }

    /** Whether a node has run with a metadata log here. */
    static boolean holdsMetadata(Path directory) {
        return isData(directory.resolve(METADATA_LOG));
    }

    /** Whether the metadata log is here. */
    static boolean holdsMetadataLog(Path directory) {
        return Files.isDirectory(directory.resolve(METADATA_LOG));
    }

    /** Whether the first metadata are here. Kafka 3 wrote them into every directory. */
    static boolean holdsFirstMetadata(Path directory) {
        return holdsMetadataLog(directory) || Files.exists(directory.resolve(FORMER_FIRST_SNAPSHOT));
    }

    static boolean isData(Path entry) {
        String name = entry.getFileName().toString();
        if (name.equals(METADATA_LOG)) {
            return list(entry).stream()
                    .anyMatch(file -> !FIRST_SNAPSHOT
                            .matcher(file.getFileName().toString())
                            .matches());
        }
        return Files.isDirectory(entry)
                ? PARTITION.matcher(name).matches()
                : CHECKPOINT.matcher(name).matches();
    }

    static List<Path> list(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (IOException failed) {
            throw new ControlPlaneException(
                    Reason.DISK, "cannot read " + directory + ": " + failed.getMessage(), failed);
        }
    }
}
