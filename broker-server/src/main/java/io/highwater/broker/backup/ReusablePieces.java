package io.highwater.broker.backup;

import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex.Log;
import io.highwater.broker.backup.store.LogIndex.Piece;
import io.highwater.broker.backup.store.ObjectNames;
import io.highwater.storage.log.LogSnapshot;
import io.highwater.tiering.store.UnreadableObjectException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Decides which pieces in the store a backup uses again: of the newest complete backup, and of what attempts have
 * uploaded since. {@code BackupExpiry} counts on it that there are no others. For the worker.
 */
final class ReusablePieces {
    /** Of attempts that have failed, the newest. */
    private static final int MAX_UNFINISHED_INDEXES = 100;

    /** So many small pieces in a row are uploaded again as one, or a quiet log would gain a piece with each backup. */
    private static final int MAX_SMALL_PIECES = 32;

    private static final int SMALL_BYTES = 256 << 10;

    /** The same while pieces have half of their heap, which frequent backups of long-kept logs lead to. */
    private static final int CROWDED_SMALL_BYTES = BackupStore.OBJECT_BYTES / 2;

    private final BackupStore store;
    private final SnapshotBatches batches;
    private final UploadPace pace;

    /** One of the objects whose pieces were wanted, and cannot be read. */
    private @Nullable String unreadable;

    /** Pieces that have yet to be compared with the log. */
    private record Candidates(long firstDirtyOffset, List<Piece> pieces) {
        Piece last() {
            return pieces.get(pieces.size() - 1);
        }
    }

    private interface Read {
        void run() throws IOException;
    }

    ReusablePieces(BackupStore store, SnapshotBatches batches, UploadPace pace) {
        this.store = store;
        this.batches = batches;
        this.pace = pace;
    }

    /** By {@link LeaderSnapshot#key}, ascending. Each log returns the leases that it then needs no more. */
    Map<String, List<Piece>> find(String tag, List<LeaderSnapshot> logs) throws IOException {
        Map<String, LogSnapshot> wanted = new HashMap<>();
        logs.forEach(log -> wanted.put(log.key(), log.records()));
        BackupId newest = store.newest(tag);
        ObjectNames present = store.objects(tag, id -> true);
        Predicate<String> isSince = name -> newest == null
                || Objects.requireNonNull(BackupId.ofObject(name)).compareTo(newest) > 0;

        Map<String, Candidates> unfinished = new HashMap<>();
        for (String name : latestOfEachUpload(present.indexes().filter(isSince))) {
            unlessLost(() -> store.readIndex(
                    name,
                    log -> add(log, wanted, bytes -> isSince.test(bytes.object()) && present.has(bytes), unfinished)));
        }
        Map<String, Candidates> complete = new HashMap<>();
        if (newest != null) {
            unlessLost(() -> {
                for (Extent index : store.manifest(newest).indexes()) {
                    unlessLost(() -> store.readIndex(
                            index, log -> add(log, wanted, bytes -> isReadable(bytes, present), complete)));
                }
            });
        }

        boolean isCrowded = pace.hasManyPieces();
        Map<String, List<Piece>> found = new HashMap<>();
        for (LeaderSnapshot log : logs) {
            NavigableMap<Long, Piece> chosen = new TreeMap<>();
            choose(log, unfinished.remove(log.key()), chosen);
            choose(log, complete.remove(log.key()), chosen);
            List<Piece> pieces = withoutRunsOfSmall(chosen.values(), isCrowded);
            found.put(log.key(), pieces);
            long storedBelow = log.records().startOffset();
            for (Piece piece : pieces) {
                storedBelow = piece.from() <= storedBelow ? piece.to() : storedBelow;
            }
            log.records().releaseBelow(storedBelow);
        }
        return found;
    }

    /** After {@link #find}. */
    List<String> warnings() {
        return unreadable == null
                ? List.of()
                : List.of(
                        "records were uploaded again, because objects such as " + store.locationOf(unreadable)
                                + " are missing, cut or archived. Earlier backups need them: check the store's lifecycle rules");
    }

    /** Of one broker in one attempt, each index has all that those before it have. Newest first. */
    static List<String> latestOfEachUpload(Stream<String> indexes) {
        NavigableMap<String, String> latest = new TreeMap<>();
        indexes.sorted().forEachOrdered(name -> latest.put(name.replaceFirst("^((?:[^.]+\\.){3}).*", "$1"), name));
        return latest.descendingMap().values().stream()
                .limit(MAX_UNFINISHED_INDEXES)
                .toList();
    }

    private boolean isReadable(Extent batches, ObjectNames present) {
        boolean isThere = present.has(batches);
        if (!isThere) {
            unreadable = batches.object();
        }
        return isThere;
    }

    private static void unlessLost(Read read) throws IOException {
        try {
            read.run();
        } catch (UnreadableObjectException e) {
            Backups.LOG.warn("The logs of an earlier backup are uploaded again: {}", e.getMessage());
        }
    }

    /** Of several entries for a log, the one that reaches furthest stays. */
    private void add(Log log, Map<String, LogSnapshot> wanted, Predicate<Extent> mayUse, Map<String, Candidates> found)
            throws IOException {
        pace.checkNotEnded();
        String key = LeaderSnapshot.keyOf(log.topicId(), log.partition());
        LogSnapshot records = wanted.get(key);
        if (records == null) {
            return;
        }
        Candidates its = new Candidates(
                log.firstDirtyOffset(),
                log.pieces().stream()
                        .filter(piece -> piece.to() > records.startOffset()
                                && piece.to() <= records.endOffset()
                                && mayUse.test(piece.bytes()))
                        .toList());
        Candidates other = found.get(key);
        if (!its.pieces.isEmpty()
                && (other == null || its.last().to() > other.last().to())) {
            pace.onPieces(its.pieces.size() - (other == null ? 0 : other.pieces.size()));
            found.put(key, its);
        }
    }

    /**
     * Adds the pieces that the log still has. Two logs that have the same batch are equal up to it, unless one has been
     * compacted. Then each piece is compared: an old one could bring back a key whose tombstone is gone.
     */
    private void choose(LeaderSnapshot log, @Nullable Candidates candidates, NavigableMap<Long, Piece> chosen)
            throws IOException {
        if (candidates == null) {
            return;
        }
        boolean areEqual = !log.isCompacted()
                && candidates.firstDirtyOffset == log.records().firstDirtyOffset()
                && hasLastBatch(log, candidates.last());
        for (Piece piece : candidates.pieces) {
            Map.Entry<Long, Piece> before = chosen.lowerEntry(piece.to());
            boolean isFree = before == null || before.getValue().to() <= piece.from();
            if (isFree && (areEqual || hasAll(log, piece))) {
                chosen.put(piece.from(), piece);
            }
        }
    }

    private boolean hasLastBatch(LeaderSnapshot log, Piece piece) throws IOException {
        ByteBuffer batch = batches.read(log, piece.to() - 1, piece.to());
        return batch.hasRemaining() && SnapshotBatches.lastHeaderCrcOf(batch) == piece.lastHeaderCrc();
    }

    private boolean hasAll(LeaderSnapshot log, Piece piece) throws IOException {
        if (piece.from() < log.records().startOffset()) {
            return false;
        }
        CRC32C checksum = new CRC32C();
        long size = 0;
        ByteBuffer read = batches.read(log, piece.from(), piece.to());
        while (read.hasRemaining()) {
            pace.afterComparison(read.remaining());
            size += read.remaining();
            checksum.update(read.duplicate());
            read = batches.read(log, SnapshotBatches.endOffsetOf(read), piece.to());
        }
        return size == piece.bytes().size()
                && (int) checksum.getValue() == piece.bytes().crc32c();
    }

    static List<Piece> withoutRunsOfSmall(Collection<Piece> pieces, boolean isCrowded) {
        List<Piece> kept = new ArrayList<>();
        int small = 0;
        for (Piece piece : pieces) {
            kept.add(piece);
            small = piece.bytes().size() < (isCrowded ? CROWDED_SMALL_BYTES : SMALL_BYTES) ? small + 1 : 0;
            if (small == MAX_SMALL_PIECES) {
                kept.subList(kept.size() - small, kept.size()).clear();
                small = 0;
            }
        }
        return kept;
    }
}
