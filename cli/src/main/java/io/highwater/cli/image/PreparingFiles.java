package io.highwater.cli.image;

import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.apply.ClusterFiles;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds and reads what a node is to be prepared with. */
public final class PreparingFiles {
    private static final String FILE = "HIGHWATER_APPLY";

    private PreparingFiles() {}

    /**
     * The file first, and then the topics of the variable. Null if there is neither.
     *
     * @param option the file of {@code --apply}, which wins over that of a variable
     * @param variables those of a container; empty outside one
     */
    public static @Nullable ClusterFile of(@Nullable Path option, Map<String, String> variables) {
        ClusterFiles files = new ClusterFiles();
        String named = variables.getOrDefault(FILE, "");
        if (option != null || !named.isEmpty()) {
            files = files.add(option != null ? option : Path.of(named));
        }
        String topics = variables.getOrDefault(TopicsVariable.NAME, "");
        if (!topics.isBlank()) {
            files = files.add(
                    TopicsVariable.asFile(topics, variables.getOrDefault(TopicsVariable.NAME + "_SEPARATOR", "")),
                    TopicsVariable.NAME);
        }
        return files.isEmpty() ? null : files.resultForStart();
    }
}
