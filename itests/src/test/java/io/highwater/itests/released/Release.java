package io.highwater.itests.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What {@link ReleaseRecorder} has saved of one release. */
record Release(String name) {
    static final Path FOLDER = Path.of("src/test/resources/released");

    /** How the node has ended whose data were recorded. */
    static final List<String> ENDS = List.of("stopped", "killed");

    static List<Release> all() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.filter(Files::isDirectory)
                    .sorted()
                    .map(folder -> new Release(folder.getFileName().toString()))
                    .toList();
        }
    }

    /** Those from 0.5 on, which also have transactional ids in doubt. */
    static List<Release> withBackups() throws IOException {
        return all().stream().filter(release -> release.has("backups.zip")).toList();
    }

    /** Those from 0.6 on. */
    static List<Release> withPowerLoss() throws IOException {
        return all().stream().filter(release -> release.has(PowerLoss.DATA)).toList();
    }

    /** Those from 0.8 on. */
    static List<Release> withSeveralDirectories() throws IOException {
        return all().stream()
                .filter(release -> release.has(SeveralDirectories.FIRST))
                .toList();
    }

    /** Those from 0.10 on, with {@link StoredPositions} and an {@link UnfinishedFactorChange}. */
    static List<Release> withJobs() throws IOException {
        return all().stream()
                .filter(release -> release.has(StoredPositions.DATA))
                .toList();
    }

    /** Whether its data have an {@link UnfinishedDrain}, as from 0.4 on. */
    boolean hasDrain() throws IOException {
        return Files.readAllLines(file("stopped.txt")).stream().anyMatch(line -> line.startsWith("move "));
    }

    boolean has(String file) {
        return Files.exists(file(file));
    }

    Path file(String file) {
        return FOLDER.resolve(name).resolve(file);
    }

    @Override
    public String toString() {
        return name;
    }
}
