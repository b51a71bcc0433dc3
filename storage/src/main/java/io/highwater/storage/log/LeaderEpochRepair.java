package io.highwater.storage.log;

import io.highwater.storage.damage.EpochRuns;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Corrects the history of leader epochs at a start, where a look at the first and the last batch or a recovery shows it to be
 * wrong. A follower that names an epoch of no batch would get OFFSET_OUT_OF_RANGE from every leader for ever; a late start
 * would count as a deletion in a tiered log. The scrub corrects the rest.
 */
final class LeaderEpochRepair {
    private static final Logger log = LoggerFactory.getLogger(LeaderEpochRepair.class);

    private final TopicPartition partition;
    private final LeaderEpochHistory epochs;
    private final SegmentList segments;
    private final DamageAtStart damage;

    /** What a recovery has read, by base offset. */
    private final Map<Long, EpochRuns> recovered = new TreeMap<>();

    LeaderEpochRepair(TopicPartition partition, LeaderEpochHistory epochs, SegmentList segments, DamageAtStart damage) {
        this.partition = partition;
        this.epochs = epochs;
        this.segments = segments;
        this.damage = damage;
    }

    /** Opens the history of a log; if its file is damaged, {@link #repair} reads the epochs from the batches. */
    static LeaderEpochHistory open(TopicPartition partition, Path directory) {
        try {
            return LeaderEpochHistory.open(directory);
        } catch (IOException e) {
            log.warn(
                    "[{}] cannot read the file of leader epochs, reads them from the batches: {}",
                    partition,
                    e.toString());
            return LeaderEpochHistory.lost(directory);
        }
    }

    /** Notes the epochs of a segment that was read anyway. */
    void onRecovered(Segment segment, EpochRuns runs) {
        recovered.put(segment.baseOffset(), runs);
    }

    /** For a history without the epochs behind the log end. */
    void repair(long logStart, long logEnd) throws IOException {
        long localStart = Math.max(logStart, segments.first().baseOffset());
        List<Segment> filled = segments.from(localStart).stream()
                .filter(segment -> !segment.isEmpty())
                .toList();
        if (localStart >= logEnd || filled.isEmpty()) {
            return;
        }
        Set<Long> suspects = new TreeSet<>(recovered.keySet());
        List<LeaderEpoch> history = epochs.entries();
        Segment last = filled.get(filled.size() - 1);
        if (history.isEmpty() && endsWithEpoch(last)) {
            suspects.add(last.baseOffset());
        } else if (!history.isEmpty()
                && history.get(0).startOffset() > localStart
                && beginsBefore(filled.get(0), localStart, history.get(0))) {
            suspects.add(filled.get(0).baseOffset());
        }
        List<Long> bases = filled.stream().map(Segment::baseOffset).toList();
        for (long base : suspects) {
            int at = Collections.binarySearch(bases, base);
            long wrong = at < 0 ? -1 : runsOf(base).firstContradiction(epochs.entries(), localStart, logEnd);
            if (wrong >= 0) {
                log.warn(
                        "[{}] the file of leader epochs contradicts the batch at offset {}; the epochs are read from the batches",
                        partition,
                        wrong);
                EpochRuns.around(bases, at, epochs.entries(), this::runsOf).correct(epochs, logStart, logEnd);
            }
        }
    }

    private EpochRuns runsOf(long baseOffset) throws IOException {
        EpochRuns runs = recovered.get(baseOffset);
        if (runs == null) {
            runs = damage.epochsOf(Objects.requireNonNull(segments.floor(baseOffset)), segments);
            recovered.put(baseOffset, runs);
        }
        return runs;
    }

    /** Old formats have no epochs. */
    private static boolean endsWithEpoch(Segment segment) throws IOException {
        try {
            return segment.newestLeaderEpoch() != LeaderEpochHistory.UNDEFINED;
        } catch (CorruptRecordException e) {
            return true;
        }
    }

    private static boolean beginsBefore(Segment segment, long start, LeaderEpoch first) throws IOException {
        AtomicBoolean isBefore = new AtomicBoolean();
        try (SegmentLease lease = Objects.requireNonNull(segment.lease())) {
            SegmentBatches.anyMatch(lease, start, first.startOffset() + Integer.MAX_VALUE, batch -> {
                int epoch = batch.partitionLeaderEpoch();
                isBefore.set(epoch >= 0 && epoch <= first.epoch() && batch.baseOffset() < first.startOffset());
                return true;
            });
        }
        return isBefore.get();
    }
}
