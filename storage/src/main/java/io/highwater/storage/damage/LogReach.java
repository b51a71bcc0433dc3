package io.highwater.storage.damage;

import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * How far a log reaches. Of two logs of one partition, the one with the higher leader epoch is newer. With the same
 * epoch, the longer log contains the shorter one, because there was only one leader.
 *
 * @param leaderEpoch of the last offset; -1 if it is not known
 * @param endOffset exclusive
 */
public record LogReach(int leaderEpoch, long endOffset) implements Comparable<LogReach> {

    /**
     * Of a log that is not open: up to its last good batch, or to the end of later damage that is known. Reads the last
     * segment that has a good batch, and changes nothing.
     *
     * @param maxEpoch the partition's current leader epoch
     */
    public static LogReach read(Path directory, int maxEpoch) throws IOException {
        Set<String> names = AdjacentSegments.namesIn(directory);
        NavigableSet<Long> bases = AdjacentSegments.baseOffsetsAmong(names);
        KnownDamage known = KnownDamage.open(directory, names);
        LeaderEpochHistory epochs = StoppedLogCheck.epochsIn(directory);
        StoredBatch last = lastBatch(
                directory, bases, new Witnesses(directory, epochs.entries(), maxEpoch, known.gapsBelow(), List.of()));
        long end = Math.max(last == null ? 0 : last.endOffset(), bases.isEmpty() ? 0 : bases.last());
        for (Damage damage : known.list()) {
            end = damage.kind() == Damage.Kind.RECORDS ? Math.max(end, damage.endOffset()) : end;
        }
        if (last == null) {
            return new LogReach(epochs.latestEpoch(), end);
        }
        int lastEpoch = end > last.endOffset() ? Math.min(epochs.epochAt(end - 1), maxEpoch) : -1;
        return new LogReach(Math.max(lastEpoch, last.leaderEpoch()), end);
    }

    private static @Nullable StoredBatch lastBatch(Path directory, NavigableSet<Long> bases, Witnesses witnesses)
            throws IOException {
        SegmentReader reader = SegmentReader.throughCache(SegmentReader.Pace.FREE);
        AtomicReference<StoredBatch> last = new AtomicReference<>();
        for (long base : bases.descendingSet()) {
            long end = Objects.requireNonNullElse(bases.higher(base), SegmentWalk.UNKNOWN_END);
            try (FileChannel channel = reader.open(SegmentFiles.file(directory, base, SegmentFiles.LOG))) {
                SegmentBytes bytes = reader.bytesOf(channel, (int) Math.min(channel.size(), Integer.MAX_VALUE));
                new SegmentWalk(bytes, base, end, witnesses).run(last::set);
            }
            if (last.get() != null) {
                break;
            }
        }
        return last.get();
    }

    @Override
    public int compareTo(LogReach other) {
        return leaderEpoch != other.leaderEpoch
                ? Integer.compare(leaderEpoch, other.leaderEpoch)
                : Long.compare(endOffset, other.endOffset);
    }
}
