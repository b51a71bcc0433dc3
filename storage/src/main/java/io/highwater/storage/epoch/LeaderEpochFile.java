package io.highwater.storage.epoch;

import io.highwater.storage.dir.CheckpointFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The text of {@code leader-epoch-checkpoint}: version 0, count, then {@code epoch startOffset} in each line. */
public final class LeaderEpochFile {
    private LeaderEpochFile() {}

    static List<LeaderEpoch> read(Path file) throws IOException {
        return parse(file, CheckpointFormat.readLines(file));
    }

    /** Reads a copy of such a file; {@code name} is for messages. */
    public static List<LeaderEpoch> parse(Path name, String text) throws IOException {
        return parse(name, CheckpointFormat.entries(name, text.lines().toList()));
    }

    private static List<LeaderEpoch> parse(Path file, List<String> lines) throws IOException {
        List<LeaderEpoch> epochs = new ArrayList<>();
        for (String line : lines) {
            String[] parts = line.split(" ", -1);
            try {
                if (parts.length != 2) {
                    throw CheckpointFormat.badLine(file, line);
                }
                epochs.add(new LeaderEpoch(Integer.parseInt(parts[0]), Long.parseLong(parts[1])));
            } catch (IllegalArgumentException e) {
                throw CheckpointFormat.badLine(file, line);
            }
        }
        return epochs;
    }

    /** The text for these epochs. */
    public static String format(List<LeaderEpoch> epochs) {
        return CheckpointFormat.format(
                epochs, (text, entry) -> text.append(entry.epoch()).append(' ').append(entry.startOffset()));
    }
}
