package io.highwater.broker.replicas;

import io.highwater.storage.damage.LogReach;
import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The offsets of an old log, in a file of its own directory: the checkpoints are those of its copy. The file has one line
 * of numbers, the last of which is a checksum. Waits for the disk.
 */
record ReplacedOffsets(ClosedLog closed, LogReach reach) {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacedOffsets.class);
    private static final String FILE_NAME = ".highwater-replaced";
    private static final int NUMBERS = 8;

    /** Null if the file is missing, as in earlier releases, or damaged. */
    static @Nullable ReplacedOffsets read(Path log) {
        try {
            String text = Files.readString(log.resolve(FILE_NAME));
            long[] numbers = Arrays.stream(text.strip().split(" ", -1))
                    .mapToLong(Long::parseLong)
                    .toArray();
            ReplacedOffsets read = numbers.length == NUMBERS ? of(numbers) : null;
            if (read == null || !read.format().equals(text)) {
                throw new IOException(FILE_NAME + " has a wrong checksum");
            }
            return read;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("The offsets of the old log {} are not known: {}", log, e.toString());
            return null;
        }
    }

    static void delete(Path log) throws IOException {
        FileRules.deleteIfExists(log.resolve(FILE_NAME));
    }

    void write(Path log) throws IOException {
        DurableFiles.replace(log.resolve(FILE_NAME), format());
    }

    private static ReplacedOffsets of(long[] numbers) {
        return new ReplacedOffsets(
                new ClosedLog(numbers[0], numbers[1], numbers[2], numbers[3], numbers[4] == 1, null, true),
                new LogReach((int) numbers[5], numbers[6]));
    }

    private String format() {
        String numbers = LongStream.of(
                        closed.recoveryPoint(),
                        closed.logStart(),
                        closed.highWatermark(),
                        closed.firstDirtyOffset(),
                        closed.clean() ? 1 : 0,
                        reach.leaderEpoch(),
                        reach.endOffset())
                .mapToObj(Long::toString)
                .collect(Collectors.joining(" "));
        CRC32C checksum = new CRC32C();
        checksum.update(numbers.getBytes(StandardCharsets.US_ASCII));
        return numbers + " " + checksum.getValue() + "\n";
    }
}
