package io.highwater.benchmark.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;

/** The file of {@code --results}. Each line has four fields, with tabs between them. */
final class ResultsFile {
    private final Path file;
    private final Consumer<String[]> onLine;

    /**
     * Creates the file if it is missing, so that a bad place shows before anything is measured.
     *
     * @param onLine gets the fields of each old and new line, and throws {@link IllegalArgumentException} for bad ones
     */
    ResultsFile(Path file, Consumer<String[]> onLine) throws IOException {
        this.file = file;
        this.onLine = onLine;
        append("");
        List<String> lines = Files.readAllLines(file);
        for (int i = 0; i < lines.size(); i++) {
            String[] fields = lines.get(i).split("\t", -1);
            try {
                if (fields.length != 4) {
                    throw new IllegalArgumentException("it has " + fields.length + " fields instead of 4");
                }
                onLine.accept(fields);
            } catch (IllegalArgumentException e) {
                throw new IOException("line " + (i + 1) + " of " + file + " is no result: " + e.getMessage());
            }
        }
        if (!lines.isEmpty() && !Files.readString(file).endsWith("\n")) {
            append("\n");
        }
    }

    void add(String... fields) throws IOException {
        append(String.join("\t", fields) + "\n");
        onLine.accept(fields);
    }

    private void append(String text) throws IOException {
        try {
            Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new IOException("cannot write results to " + file, e);
        }
    }
}
