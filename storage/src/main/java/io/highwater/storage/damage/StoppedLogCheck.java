package io.highwater.storage.damage;

import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks a partition's directory that no broker uses, Kafka's too. Changes nothing. What a crash may have left behind
 * the recovery point is no damage: a start recovers it.
 *
 * @param directory of the partition
 * @param logStartOffset from the log directory's checkpoint, 0 if it has none
 * @param recoveryPoint the same
 * @param compacted whether the topic is compacted, or the checkpoint of the cleaner names the log
 * @param cleanShutdown whether the log directory was shut down cleanly
 * @param mayBeTiered whether the records before its first segment may be in a remote store
 */
public record StoppedLogCheck(
        Path directory,
        long logStartOffset,
        long recoveryPoint,
        boolean compacted,
        boolean cleanShutdown,
        boolean mayBeTiered) {
    /** The damage in the order of the segments. */
    public List<Damage> run(SegmentReader reader) throws IOException {
        Set<String> names;
        try (Stream<Path> files = Files.list(directory)) {
            names = files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        }
        KnownDamage known = KnownDamage.open(directory, names);
        List<LeaderEpoch> epochs = epochs();
        long start =
                Math.max(logStartOffset, epochs.isEmpty() ? 0 : epochs.get(0).startOffset());
        NavigableSet<Long> bases = new TreeSet<>(MissingSegments.among(
                directory, names, start, recoveryPoint, cleanShutdown && !epochs.isEmpty() && !mayBeTiered));
        names.stream()
                .filter(name -> name.endsWith(SegmentFiles.LOG))
                .map(SegmentFiles::baseOffset)
                .filter(base -> base >= 0)
                .forEach(bases::add);
        boolean isSwapping = names.stream().anyMatch(name -> name.endsWith(SegmentFiles.SWAP));
        long gapsBelow = compacted || isSwapping ? Long.MAX_VALUE : known.gapsBelow();
        List<Damage> found = new ArrayList<>();
        for (long base : bases) {
            Long next = bases.higher(base);
            long end = next != null ? next : logEndOffset(base);
            int size = (int) Math.min(
                    SegmentFiles.file(directory, base, SegmentFiles.LOG)
                            .toFile()
                            .length(),
                    Integer.MAX_VALUE);
            SegmentCheck.Result result = SegmentCheck.run(
                    new SegmentFacts(directory, base, end, size, next == null, logStartOffset, gapsBelow, epochs),
                    reader);
            gapsBelow = result.showsCompaction() ? Long.MAX_VALUE : gapsBelow;
            boolean isFlushed = cleanShutdown || end <= recoveryPoint;
            for (Damage damage : result.damage()) {
                Damage harm = damage.within(logStartOffset, isFlushed ? end : recoveryPoint);
                if (harm != null && (harm.kind() == Damage.Kind.RECORDS || (isFlushed && !isSwapping))) {
                    found.add(harm);
                }
            }
        }
        return found;
    }

    private long logEndOffset(long lastBaseOffset) {
        return cleanShutdown && recoveryPoint >= lastBaseOffset && recoveryPoint > 0
                ? recoveryPoint
                : SegmentWalk.UNKNOWN_END;
    }

    private List<LeaderEpoch> epochs() {
        try {
            return LeaderEpochHistory.open(directory).entries();
        } catch (IOException e) {
            return List.of(); // a start reads them from the batches
        }
    }
}
