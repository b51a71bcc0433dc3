package io.highwater.itests.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;

/** The log directories of all brokers. Each broker has two, and each of them can be missing at a start, like a disk. */
final class Disks {
    static final int PER_BROKER = 2;

    private final Path directory;
    private final int brokers;

    Disks(Path directory, int brokers) throws IOException {
        this.directory = directory;
        this.brokers = brokers;
        for (int broker = 1; broker <= brokers; broker++) {
            for (int disk = 0; disk < PER_BROKER; disk++) {
                Files.createDirectories(path(broker, disk));
            }
        }
    }

    Path path(int broker, int disk) {
        return directory.resolve("broker-" + broker).resolve("disk-" + disk);
    }

    /** For {@code log.dirs}. */
    String setting(int broker) {
        return IntStream.range(0, PER_BROKER)
                .mapToObj(disk -> path(broker, disk).toString())
                .collect(Collectors.joining(","));
    }

    /** Moves a directory away, as if the disk were not mounted. */
    void takeAway(int broker, int disk) throws IOException {
        Files.move(path(broker, disk), away(broker, disk));
    }

    void takeAwayAll(int broker) throws IOException {
        for (int disk = 0; disk < PER_BROKER; disk++) {
            takeAway(broker, disk);
        }
    }

    boolean isMissingAny(int broker) {
        return IntStream.range(0, PER_BROKER).anyMatch(disk -> Files.exists(away(broker, disk)));
    }

    boolean isMissingAny() {
        return IntStream.rangeClosed(1, brokers).anyMatch(this::isMissingAny);
    }

    /** Moves all missing directories back, and deletes what was written in their place. */
    void bringBack(int broker) throws IOException {
        for (int disk = 0; disk < PER_BROKER; disk++) {
            if (Files.exists(away(broker, disk))) {
                delete(path(broker, disk));
                Files.move(away(broker, disk), path(broker, disk));
            }
        }
    }

    /** Swaps the two directories. */
    void swap(int broker) throws IOException {
        Files.move(path(broker, 0), away(broker, 0));
        Files.move(path(broker, 1), path(broker, 0));
        Files.move(away(broker, 0), path(broker, 1));
    }

    private Path away(int broker, int disk) {
        return directory.resolve("away-" + broker + "-" + disk);
    }

    /** The directories of a partition's replicas. */
    List<Path> replicasOf(String partition) {
        return IntStream.rangeClosed(1, brokers)
                .boxed()
                .flatMap(broker -> IntStream.range(0, PER_BROKER)
                        .mapToObj(disk -> path(broker, disk).resolve(partition)))
                .filter(Files::isDirectory)
                .toList();
    }

    /** Whether a node has a snapshot of its metadata, other than the one at offset 0 that it was formatted with. */
    boolean hasMetadataSnapshot(int broker) throws IOException {
        return metadataOffsets(broker, ".checkpoint").getMax() > 0;
    }

    /** The base offsets of the segments of a node's metadata log. */
    LongSummaryStatistics metadataSegments(int broker) throws IOException {
        return metadataOffsets(broker, ".log");
    }

    private LongSummaryStatistics metadataOffsets(int broker, String suffix) throws IOException {
        try (Stream<Path> files =
                Files.list(path(broker, 0).resolve(Topic.CLUSTER_METADATA_TOPIC_PARTITION.toString()))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(suffix))
                    .mapToLong(name -> Long.parseLong(name.replaceFirst("\\D.*", "")))
                    .summaryStatistics();
        }
    }

    /** All files of a partition's replicas, including deleted ones, with their sizes. */
    String filesOf(String partition) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            StringBuilder files = new StringBuilder();
            for (Path one : all.filter(Files::isRegularFile).sorted().toList()) {
                if (Objects.requireNonNull(one.getParent())
                        .getFileName()
                        .toString()
                        .startsWith(partition)) {
                    files.append("%n  %s: %d bytes".formatted(directory.relativize(one), Files.size(one)));
                }
            }
            return files.toString();
        }
    }

    static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path one : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(one);
            }
        }
    }
}
