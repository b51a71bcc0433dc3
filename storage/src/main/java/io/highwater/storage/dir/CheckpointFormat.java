package io.highwater.storage.dir;

import io.highwater.storage.system.FileBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.MalformedInputException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The format that all of Kafka's text checkpoints share: a line with the version 0, a line with the count, one line per
 * entry.
 */
public final class CheckpointFormat {
    private static final String VERSION = "0";

    private CheckpointFormat() {}

    /**
     * The entry lines of a checkpoint; none if the file is missing, empty, or ends after its version.
     *
     * @throws IOException if it cannot be read, has another version, or does not hold as many entries as its second
     *     line says
     */
    public static List<String> readLines(Path file) throws IOException {
        try {
            CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(FileBytes.readAll(file)));
            return entries(file, text.toString().lines().toList());
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (MalformedInputException e) {
            throw new IOException(file + " is not text", e);
        }
    }

    /** The whole text of a checkpoint; the writer appends one entry without its line end. */
    public static <T> String format(Collection<T> entries, BiConsumer<StringBuilder, T> writer) {
        StringBuilder text =
                new StringBuilder(VERSION).append('\n').append(entries.size()).append('\n');
        for (T entry : entries) {
            writer.accept(text, entry);
            text.append('\n');
        }
        return text.toString();
    }

    /** The exception to throw for an entry that cannot be parsed. */
    public static IOException badLine(Path file, String line) {
        return new IOException(file + " has an invalid line: '" + line + "'");
    }

    /** The lines behind version and count; {@code file} is for messages. */
    public static List<String> entries(Path file, List<String> lines) throws IOException {
        if (!lines.isEmpty() && !lines.get(0).equals(VERSION)) {
            throw new IOException(file + " has version '" + lines.get(0) + "', not " + VERSION);
        }
        return lines.size() < 2 ? List.of() : counted(file, lines.subList(2, lines.size()), lines.get(1));
    }

    private static List<String> counted(Path file, List<String> lines, String count) throws IOException {
        if (!count.equals(Integer.toString(lines.size()))) {
            throw new IOException(file + " declares '" + count + "' entries and holds " + lines.size());
        }
        return lines;
    }
}
