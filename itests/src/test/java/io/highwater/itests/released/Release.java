package io.highwater.itests.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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
        List<Release> found = new ArrayList<>();
        for (Release release : all()) {
            if (StoredBackups.isOffered(release.commands())) {
                found.add(release);
            }
        }
        return found;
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

    boolean has(String file) {
        return Files.exists(file(file));
    }

    Path file(String file) {
        return FOLDER.resolve(name).resolve(file);
    }

    Set<String> commands() throws IOException {
        return Set.copyOf(Files.readAllLines(file("commands.txt")));
    }

    /** The lines of a file in all releases, without those that a later release has replaced. */
    static Set<String> promised(String file) throws IOException {
        Set<String> promised = new TreeSet<>();
        for (Release release : all()) {
            if (file.equals(KitRoutes.FILE) && !release.has(file)) {
                continue;
            }
            Set<String> lines = new TreeSet<>(Files.readAllLines(release.file(file)));
            Path replaced = release.file("replaced.txt");
            if (Files.exists(replaced)) {
                Files.readAllLines(replaced).forEach(lines::remove);
            }
            promised.addAll(lines);
        }
        assertThat(promised).as(file).isNotEmpty();
        return promised;
    }

    @Override
    public String toString() {
        return name;
    }
}
