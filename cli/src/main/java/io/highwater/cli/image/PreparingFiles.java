package io.highwater.cli.image;

import io.highwater.cli.apply.ClusterFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds and reads what a node is to be prepared with. */
public final class PreparingFiles {
    private static final String FILE = "HIGHWATER_APPLY";

    private PreparingFiles() {}

    /**
     * The file first, and then the topics of the variable.
     *
     * @param option the file of {@code --apply}, which wins over that of a variable
     * @param variables those of a container; empty outside one
     */
    public static List<ClusterFile> of(@Nullable Path option, Map<String, String> variables) {
        List<ClusterFile> files = new ArrayList<>();
        String named = variables.getOrDefault(FILE, "");
        if (option != null || !named.isEmpty()) {
            files.add(ClusterFile.read(option != null ? option : Path.of(named)));
        }
        String topics = variables.getOrDefault(TopicsVariable.NAME, "");
        if (!topics.isBlank()) {
            files.add(TopicsVariable.parse(topics, variables.getOrDefault(TopicsVariable.NAME + "_SEPARATOR", "")));
        }
        return files;
    }
}
