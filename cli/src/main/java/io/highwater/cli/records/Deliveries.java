package io.highwater.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What became of the lines of {@code produce}. No line is sent after a failure, so it keeps no more numbers than records
 * can be pending. Any thread may call it.
 */
final class Deliveries {
    /** More ranges of lines go to a file. */
    private static final int MAX_SHOWN_RANGES = 20;

    enum Failure {
        REFUSED,
        /** Refused only because another record of its batch is. */
        INNOCENT,
        MAY_BE_WRITTEN
    }

    private final NavigableSet<Long> refused = new TreeSet<>();
    private final NavigableSet<Long> uncertain = new TreeSet<>();
    private long written;
    private long bytes;
    private long lastWrittenLine;
    private long blamedLine = Long.MAX_VALUE;
    private boolean isBlamedInnocent = true;
    private @Nullable String reason;

    synchronized void onWritten(long line, long sizeBytes) {
        written++;
        bytes += sizeBytes;
        lastWrittenLine = Math.max(lastWrittenLine, line);
    }

    synchronized void onFailed(long line, String why, Failure failure) {
        (failure == Failure.MAY_BE_WRITTEN ? uncertain : refused).add(line);
        boolean isInnocent = failure == Failure.INNOCENT;
        if (isInnocent == isBlamedInnocent ? line < blamedLine : isBlamedInnocent) {
            blamedLine = line;
            isBlamedInnocent = isInnocent;
            reason = why;
        }
    }

    synchronized void show(Progress progress) {
        progress.show(written, bytes);
    }

    /** The first line that has a fault of its own. Null if no line has failed. */
    synchronized @Nullable String failure() {
        return reason == null ? null : "line " + blamedLine + ": " + reason.replaceFirst("\\.$", "") + ".";
    }

    synchronized String count() {
        return written + (written == 1 ? " record was" : " records were") + " written"
                + (uncertain.isEmpty() ? "" : "; " + uncertain.size() + " more may have been") + ".";
    }

    /**
     * Names the lines that are not known to be written, for a run that has ended before its input.
     *
     * @param folder gets a file if they are too scattered for a message
     */
    synchronized String missing(Path folder) {
        long lastSent = Math.max(lastWrittenLine, uncertain.isEmpty() ? 0 : uncertain.last());
        List<String> gaps = ranges(refused.headSet(lastSent, false));
        List<String> doubts = ranges(uncertain);
        String rest = "from " + (lastSent + 1) + " on.";
        String all = (doubts.isEmpty() ? "" : "Perhaps written: lines " + String.join(", ", doubts) + ". ")
                + "Not written: lines " + (gaps.isEmpty() ? "" : String.join(", ", gaps) + " and ") + rest;
        if (gaps.size() + doubts.size() <= MAX_SHOWN_RANGES) {
            return all;
        }
        String summary = "Not written: lines " + rest + " Of the earlier lines, "
                + (refused.headSet(lastSent).size() + uncertain.size()) + " are missing or in doubt; ";
        try {
            Path list = Files.createTempFile(folder, "highwater-lines-", ".txt");
            return summary + "they are listed in " + Files.writeString(list, all + "\n", UTF_8);
        } catch (IOException e) {
            return summary + "their list cannot be written to " + folder;
        }
    }

    private static List<String> ranges(NavigableSet<Long> lines) {
        List<String> ranges = new ArrayList<>();
        long first = 0;
        for (long line : lines) {
            first = lines.contains(line - 1) ? first : line;
            if (!lines.contains(line + 1)) {
                ranges.add(first == line ? Long.toString(line) : first + "-" + line);
            }
        }
        return ranges;
    }
}
