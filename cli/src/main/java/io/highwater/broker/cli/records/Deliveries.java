package io.highwater.broker.cli.records;

import org.jspecify.annotations.Nullable;

/** Counts what became of the lines of {@code produce}, and keeps the first that failed. Any thread may call it. */
final class Deliveries {
    private long written;
    private long bytes;
    private long lastWrittenLine;
    private long uncertain;
    private long failedLine = Long.MAX_VALUE;
    private @Nullable String reason;

    synchronized void onWritten(long line, long sizeBytes) {
        written++;
        bytes += sizeBytes;
        lastWrittenLine = Math.max(lastWrittenLine, line);
    }

    synchronized void onFailed(long line, String why, boolean mayBeWritten) {
        uncertain += mayBeWritten ? 1 : 0;
        if (line < failedLine) {
            failedLine = line;
            reason = why;
        }
    }

    synchronized void show(Progress progress) {
        progress.show(written, bytes);
    }

    /** Null if no line has failed. */
    synchronized @Nullable String failure() {
        return reason == null ? null : "line " + failedLine + ": " + reason.replaceFirst("\\.$", "") + ". " + count();
    }

    synchronized String count() {
        return written + (written == 1 ? " record was" : " records were") + " written"
                + (lastWrittenLine > failedLine ? ", also from later lines, up to line " + lastWrittenLine : "")
                + (uncertain > 0 ? "; " + uncertain + " more may have been" : "") + ".";
    }
}
