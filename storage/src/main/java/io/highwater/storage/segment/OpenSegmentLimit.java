package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * How many files and mappings the segments of a broker may have in this process.
 *
 * @param configured the most files; -1 leaves that to the limits of the process
 * @param maxFiles {@code ulimit -n}
 * @param openFiles of the whole process
 */
public record OpenSegmentLimit(int configured, long maxFiles, LongSupplier openFiles) {
    /** Segments can always have this part of the files. Of the rest, they borrow what connections leave free. */
    private static final int OWN_FILES_PART = 3;

    /** For the JVM's heap, threads and libraries, and for the metadata log. */
    private static final int OTHER_MAPPINGS_PART = 10;

    /** For files that are open for a moment, calls to other nodes, and sockets that are not counted yet. */
    static final int PASSING_FILES = 128;

    private static final int MIN_OTHER_MAPPINGS = 2_000;
    private static final int LINUX_MAX_MAPPINGS = 65_530;

    /** The files that segments can have however many connections are open. */
    public int ownFiles() {
        long possible = Math.min(maxFiles / OWN_FILES_PART, mappings() / OpenSegments.MAPPINGS_PER_SEGMENT);
        return (int) Math.min(wanted(), possible);
    }

    /** What segments may borrow. Leaves out the files that are open now: jars, and those of the event loops, whose number follows the cores. */
    public FileLoan.Terms loan() {
        return new FileLoan.Terms(
                wanted() - ownFiles(), maxFiles - ownFiles() - Math.max(0, openFiles.getAsLong()) - PASSING_FILES);
    }

    private int wanted() {
        return configured > 0 ? configured : Integer.MAX_VALUE;
    }

    /** The most mappings of all segments. */
    public static int mappings() {
        int all = maxMappings();
        return Math.max(all / 2, all - Math.max(MIN_OTHER_MAPPINGS, all / OTHER_MAPPINGS_PART));
    }

    private static int maxMappings() {
        try {
            return Integer.parseInt(String.join("", Files.readAllLines(Path.of("/proc/sys/vm/max_map_count")))
                    .trim());
        } catch (IOException | NumberFormatException notLinux) {
            return LINUX_MAX_MAPPINGS;
        }
    }
}
