package io.highwater.benchmark.nodes;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A library that the nodes of a cluster load, and that can delay their syncs. Any number of syncs can wait at once. */
public record SlowSyncs(Path directory) {
    private static final String COMPILER = "cc";
    private static final String SOURCE = "slow_syncs.c";

    /** Says why the library cannot be built. */
    public static Optional<String> obstacle() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, COMPILER)))
                ? Optional.empty()
                : Optional.of("slow syncs need a C compiler, and " + COMPILER + " is not on the PATH");
    }

    /** Returns the words before a command that load it. */
    List<String> build(Workspace workspace) throws IOException {
        Path source = directory.resolve(SOURCE);
        Path library = directory.resolve("slow_syncs.so");
        try (InputStream text = Objects.requireNonNull(SlowSyncs.class.getResourceAsStream(SOURCE), SOURCE)) {
            Files.copy(text, source);
        }
        workspace.run(
                List.of(COMPILER, "-shared", "-fPIC", "-o", library.toString(), source.toString()),
                workspace.log(COMPILER));
        return List.of("env", "LD_PRELOAD=" + library, "SYNC_DELAY_FILE=" + delayFile());
    }

    /** From now on each sync takes so much longer. */
    public void delayBy(int ms) throws IOException {
        Files.writeString(delayFile(), Integer.toString(ms));
    }

    public void speedUp() throws IOException {
        Files.deleteIfExists(delayFile());
    }

    private Path delayFile() {
        return directory.resolve("sync-delay-ms");
    }
}
