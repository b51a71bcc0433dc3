package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of a log while it is closed.
 *
 * @param recoveryPoint all below is flushed
 * @param logStart the log start offset
 * @param highWatermark all below was committed
 * @param firstDirtyOffset all below had been compacted; 0 if nothing had
 * @param clean whether it was closed cleanly
 * @param lostFiles names of segments that were missing when it was closed; without them it must not be opened
 */
record ClosedLog(
        long recoveryPoint,
        long logStart,
        long highWatermark,
        long firstDirtyOffset,
        boolean clean,
        List<Path> lostFiles) {
    /** Of a log that is new. */
    static final ClosedLog NOTHING = new ClosedLog(0, 0, 0, 0, true, List.of());

    /** Of a log that has just been closed. */
    static ClosedLog of(Partition closed, boolean clean) {
        return new ClosedLog(
                closed.log().recoveryPoint(),
                closed.logStartOffset(),
                closed.highWatermark(),
                closed.log().firstDirtyOffset(),
                clean,
                closed.log().missingFiles());
    }

    /** One of the lost files that is not in the directory of the replica, or null. */
    @Nullable
    Path missingFile(Path directory) {
        return lostFiles.stream()
                .map(directory::resolve)
                .filter(Files::notExists)
                .findFirst()
                .orElse(null);
    }
}
