package io.highwater.storage.segment;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * Names of segment files: the base offset with 20 digits, the kind, and a suffix while they are being replaced or
 * deleted.
 */
public final class SegmentFiles {
    /** The batches. */
    public static final String LOG = ".log";

    /** Offsets to positions. */
    public static final String OFFSET_INDEX = ".index";

    /** Timestamps to offsets. */
    public static final String TIME_INDEX = ".timeindex";

    /** Aborted transactions. */
    public static final String TXN_INDEX = ".txnindex";

    static final List<String> KINDS = List.of(LOG, OFFSET_INDEX, TIME_INDEX, TXN_INDEX);

    /** Suffix: will be deleted. */
    public static final String DELETED = ".deleted";

    /** Suffix: being written by a compaction or by the split of a segment. */
    public static final String CLEANED = ".cleaned";

    /** Suffix: complete, will replace older segments. */
    public static final String SWAP = ".swap";

    private static final int DIGITS = 20;

    private SegmentFiles() {}

    /** The path of the file of this kind for the segment at {@code baseOffset}. */
    public static Path file(Path directory, long baseOffset, String kind) {
        return directory.resolve(name(baseOffset, kind));
    }

    /** The name of that file. */
    public static String name(long baseOffset, String kind) {
        String digits = Long.toString(baseOffset);
        return "0".repeat(DIGITS - digits.length()) + digits + kind;
    }

    /** Makes that path when it is needed: stored, the paths would be half of a closed segment's memory. */
    static Supplier<Path> lazily(Path directory, long baseOffset, String kind, String suffix) {
        return () -> file(directory, baseOffset, kind + suffix);
    }

    /** The base offset in a file's name, or -1 if the name does not start with one. */
    public static long baseOffset(String fileName) {
        if (fileName.length() <= DIGITS || fileName.charAt(DIGITS) != '.') {
            return -1;
        }
        for (int i = 0; i < DIGITS; i++) {
            if (fileName.charAt(i) < '0' || fileName.charAt(i) > '9') {
                return -1;
            }
        }
        try {
            return Long.parseLong(fileName, 0, DIGITS, 10);
        } catch (NumberFormatException e) {
            return -1; // above the largest offset
        }
    }
}
