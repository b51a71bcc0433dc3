package io.highwater.storage.dir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A checkpoint file: one offset for each partition of a log directory. Safe from any thread; blocking. */
public final class OffsetCheckpoint {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetCheckpoint.class);

    private static final Pattern SPACES = Pattern.compile("\\s+");

    private final Path file;

    /** Touches no file yet. */
    public OffsetCheckpoint(Path file) {
        this.file = file;
    }

    /**
     * All entries; none if the file does not exist.
     *
     * @throws IOException if it cannot be read or is damaged, with the invalid line
     */
    public synchronized Map<TopicPartition, Long> read() throws IOException {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (String line : CheckpointFormat.readLines(file)) {
            String[] parts = SPACES.split(line, -1);
            try {
                if (parts.length != 3) {
                    throw CheckpointFormat.badLine(file, line);
                }
                offsets.put(new TopicPartition(parts[0], Integer.parseInt(parts[1])), Long.parseLong(parts[2]));
            } catch (NumberFormatException e) {
                throw CheckpointFormat.badLine(file, line);
            }
        }
        return offsets;
    }

    /**
     * All entries, or none with a warning if the file is damaged. For offsets that may be taken as 0 at the price of
     * more work.
     */
    public Map<TopicPartition, Long> readOrEmpty() {
        try {
            return read();
        } catch (IOException e) {
            LOG.warn("{}; all its offsets are taken as 0", e.getMessage());
            return Map.of();
        }
    }

    /**
     * Replaces all entries, through a temporary file and fsync.
     *
     * @throws IOException if the disk failed; the file is then the old one or the new one
     */
    public synchronized void write(Map<TopicPartition, Long> offsets) throws IOException {
        DurableFiles.replace(
                file,
                CheckpointFormat.format(
                        offsets.entrySet(),
                        (text, entry) -> text.append(entry.getKey().topic())
                                .append(' ')
                                .append(entry.getKey().partition())
                                .append(' ')
                                .append(entry.getValue().longValue())));
    }
}
