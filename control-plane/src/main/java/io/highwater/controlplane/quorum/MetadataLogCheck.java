package io.highwater.controlplane.quorum;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.raft.ControlRecord;
import org.apache.kafka.raft.ElectionState;
import org.jspecify.annotations.Nullable;

/**
 * Looks for damage in a metadata log before the library opens it. The library would cut the log at its first bad batch and
 * go on, and it believes offsets and epochs, which no checksum covers. Reads the segments and the newest snapshot once, as
 * the library does. Blocks on the disk.
 */
final class MetadataLogCheck {
    /** The library's list of the epochs, each with its first offset. */
    static final String EPOCHS = "leader-epoch-checkpoint";

    /** The library writes the digits of the JVM's locale, which in the test kit is the user's. */
    private static final Pattern SEGMENT = Pattern.compile("\\p{Nd}{20}\\.log");

    private static final Pattern SNAPSHOT = Pattern.compile("\\p{Nd}{20}-\\p{Nd}{10}\\.checkpoint");
    private static final int OFFSET_DIGITS = 20;
    private static final int EPOCH_DIGITS = 10;

    private final Path directory;
    private final Optional<LogEnd> flushed;
    private final NavigableMap<Long, Integer> epochsByStart = new TreeMap<>();
    private LogEnd snapshotEnd = LogEnd.EMPTY;
    private LogEnd end = LogEnd.EMPTY;
    private boolean onlyEndsEarly;
    private boolean namesOneVoter;

    MetadataLogCheck(Path directory) throws IOException {
        this.directory = directory;
        this.flushed = FlushedEnd.read(directory);
    }

    /** Says what is damaged, and where. */
    Optional<String> findDamage() throws IOException {
        List<Path> snapshots = files(SNAPSHOT);
        String damage = snapshots.isEmpty() ? null : inSnapshot(snapshots.get(snapshots.size() - 1));
        if (damage == null) {
            damage = inSegments(files(SEGMENT));
        }
        if (damage == null) {
            damage = inEpochs();
        }
        if (damage == null && flushed.filter(end::lacksRecordsOf).isPresent()) {
            onlyEndsEarly = true;
            damage = "it ends at " + end + ", but was flushed up to " + flushed.get();
        }
        return Optional.ofNullable(damage);
    }

    /**
     * Whether the only damage is an early end, and the library can fetch the rest. It cannot if these records name one
     * voter, who would elect itself.
     */
    boolean canBeContinued() {
        return onlyEndsEarly && !namesOneVoter;
    }

    /** Where the newest snapshot ends; 0 without one. */
    long snapshotOffset() {
        return snapshotEnd.offset();
    }

    /** The epochs of the batches that were found good, by their first offsets. */
    NavigableMap<Long, Integer> epochsByStart() {
        return epochsByStart;
    }

    private @Nullable String inSnapshot(Path file) throws IOException {
        String name = file.getFileName().toString();
        snapshotEnd = new LogEnd(
                Integer.parseInt(name, OFFSET_DIGITS + 1, OFFSET_DIGITS + 1 + EPOCH_DIGITS, 10), offsetOf(file));
        long nextOffset = 0;
        boolean hasEnded = false;
        try (StoredBatches batches = new StoredBatches(file)) {
            RecordBatch batch = batches.next();
            for (; batch != null && batch.baseOffset() == nextOffset; batch = batches.next()) {
                nextOffset = batch.nextOffset();
                noteVoters(batch);
                hasEnded = is(ControlRecordType.SNAPSHOT_FOOTER, batch);
            }
            return hasEnded && batches.isAtEnd()
                    ? null
                    : "the snapshot " + name + " is bad from byte " + batches.position() + " on";
        }
    }

    private @Nullable String inSegments(List<Path> segments) throws IOException {
        long expected = segments.isEmpty() ? 0 : Math.min(offsetOf(segments.get(0)), snapshotEnd.offset());
        end = new LogEnd(0, expected);
        for (Path segment : segments) {
            if (offsetOf(segment) != end.offset()) {
                return segment.getFileName() + " follows offset " + end.offset() + ", so a file is missing or cut";
            }
            String damage = inSegment(segment, segment.equals(segments.get(segments.size() - 1)));
            if (damage != null) {
                return damage;
            }
        }
        Map.Entry<Long, Integer> atSnapshot = epochsByStart.lowerEntry(snapshotEnd.offset());
        if (epochsByStart.isEmpty() || end.isBefore(snapshotEnd)) {
            end = snapshotEnd; // also after a crash between the leader's snapshot and the removal of the log
        } else if (end.offset() < snapshotEnd.offset()
                || (atSnapshot != null && atSnapshot.getValue() != snapshotEnd.epoch())) {
            return "its epochs do not fit the snapshot, which ends at " + snapshotEnd;
        }
        return null;
    }

    private @Nullable String inSegment(Path file, boolean isLast) throws IOException {
        try (StoredBatches batches = new StoredBatches(file)) {
            RecordBatch batch = batches.next();
            for (; batch != null && follows(batch); batch = batches.next()) {
                if (batch.partitionLeaderEpoch() != end.epoch()) {
                    epochsByStart.put(batch.baseOffset(), batch.partitionLeaderEpoch());
                }
                end = new LogEnd(batch.partitionLeaderEpoch(), batch.nextOffset());
                if (end.offset() > snapshotEnd.offset()) {
                    noteVoters(batch);
                }
            }
            long position = batches.position();
            if (batch == null && (batches.isAtEnd() || (isLast && mayBeUnflushed(batches)))) {
                return null;
            }
            return file.getFileName() + " is bad from byte " + position + " on, at offset " + end.offset();
        }
    }

    /** Offsets have no gaps, and each epoch begins with the record of its election. */
    private boolean follows(RecordBatch batch) {
        int epoch = batch.partitionLeaderEpoch();
        boolean mayChangeEpoch = epochsByStart.isEmpty() || is(ControlRecordType.LEADER_CHANGE, batch);
        return batch.baseOffset() == end.offset() && (mayChangeEpoch ? epoch > end.epoch() : epoch == end.epoch());
    }

    /** Whether a crash explains bad bytes at the end. Without a flushed end it does not if a good batch follows. */
    private boolean mayBeUnflushed(StoredBatches batches) throws IOException {
        return flushed.isPresent() ? !end.lacksRecordsOf(flushed.get()) : batches.next() == null;
    }

    /**
     * No later batch confirms the epoch of the last election. It is wrong if two other files say so. A {@code quorum-state}
     * that is only missing or old is no damage: see {@link QuorumStateFile#readElectionState}.
     */
    private @Nullable String inEpochs() throws IOException {
        Optional<ElectionState> state;
        try {
            state = new QuorumStateFile(directory).readElectionState();
        } catch (RuntimeException unreadable) {
            return "quorum-state cannot be read";
        }
        Path file = directory.resolve(EPOCHS);
        if (epochsByStart.isEmpty() || Files.notExists(file)) {
            return null;
        }
        long start = epochsByStart.lastKey();
        int epoch = epochsByStart.lastEntry().getValue();
        boolean isUnknown = state.filter(known -> known.epoch() < epoch).isPresent();
        for (String entry : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
            boolean wasFlushed = flushed.filter(stored -> entry.equals(stored.epoch() + " " + start))
                    .isPresent();
            if (entry.endsWith(" " + start) && !entry.equals(epoch + " " + start) && (wasFlushed || isUnknown)) {
                return "the batch at offset " + start + " has epoch " + epoch + ", which " + EPOCHS + " and "
                        + (wasFlushed ? FlushedEnd.FILE : "quorum-state") + " contradict";
            }
        }
        return null;
    }

    private void noteVoters(RecordBatch batch) {
        try {
            if (!batch.isControlBatch() || batch.isCompressed()) {
                return;
            }
            for (Record record : batch) {
                if (ControlRecord.of(record.key(), record.value()).message() instanceof VotersRecord voters) {
                    namesOneVoter = voters.voters().size() == 1;
                }
            }
        } catch (RuntimeException unreadable) {
            namesOneVoter = true; // it may
        }
    }

    /** False also for a batch that cannot be read. The library never compresses one. */
    private static boolean is(ControlRecordType type, RecordBatch batch) {
        try {
            return batch.isControlBatch()
                    && !batch.isCompressed()
                    && ControlRecordType.parse(batch.iterator().next().key()) == type;
        } catch (RuntimeException unreadable) {
            return false;
        }
    }

    private static long offsetOf(Path file) {
        return Long.parseLong(file.getFileName().toString(), 0, OFFSET_DIGITS, 10);
    }

    private List<Path> files(Pattern name) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(
                            file -> name.matcher(file.getFileName().toString()).matches())
                    .sorted()
                    .toList();
        }
    }
}
