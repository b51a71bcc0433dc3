package io.highwater.broker.backup;

import io.highwater.broker.backup.store.AlteredObjectException;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.LogIndex.Log;
import io.highwater.broker.backup.store.LogIndex.Piece;
import io.highwater.storage.log.LogSnapshot;
import io.highwater.tiering.store.MissingObjectException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the pieces that the store has of some logs: from the newest complete backup, and from attempts since. */
final class EarlierLogs {
    /** Of attempts that have failed, the newest. */
    private static final int MAX_UNFINISHED_INDEXES = 100;

    /** So many small pieces in a row are uploaded again as one, or a quiet log would gain a piece with each backup. */
    static final int MAX_SMALL_PIECES = 32;

    private static final int SMALL_BYTES = 256 << 10;

    private EarlierLogs() {}

    /** By {@link NotedLog#key}, with the pieces that may be used again. They have yet to be compared with the log. */
    static Map<String, Log> find(BackupStore store, String tag, List<NotedLog> logs) throws IOException {
        Map<String, LogSnapshot> wanted = new HashMap<>();
        logs.forEach(log -> wanted.put(log.key(), log.records()));
        BackupId newest = store.newest(tag);
        Set<String> present = store.objects(tag);
        Map<String, Log> found = new HashMap<>();
        for (String name : indexesAmong(present, newest)) {
            for (Log log : read(store, name)) {
                String key = NotedLog.keyOf(log.topicId(), log.partition());
                LogSnapshot records = wanted.get(key);
                if (records != null) {
                    found.merge(
                            key,
                            usablePart(log, records, present),
                            (newer, older) -> endOf(older) > endOf(newer) ? older : newer);
                }
            }
        }
        return found;
    }

    /** Newest first. An expiry may be deleting what is older than the newest backup. */
    private static List<String> indexesAmong(Set<String> names, @Nullable BackupId newest) {
        List<String> indexes = new ArrayList<>();
        for (String name : names.stream()
                .filter(name -> name.endsWith(LogIndex.SUFFIX))
                .sorted(Comparator.reverseOrder())
                .toList()) {
            int order = newest == null
                    ? 1
                    : Objects.requireNonNull(BackupId.ofObject(name)).compareTo(newest);
            if (order == 0 || (order > 0 && indexes.size() < MAX_UNFINISHED_INDEXES)) {
                indexes.add(name);
            }
        }
        return indexes;
    }

    private static List<Log> read(BackupStore store, String name) throws IOException {
        try {
            return store.readIndex(name).logs();
        } catch (AlteredObjectException | MissingObjectException e) {
            Backups.LOG.warn("The logs of an earlier backup are uploaded again: {}", e.getMessage());
            return List.of();
        }
    }

    private static Log usablePart(Log log, LogSnapshot records, Set<String> present) {
        List<Piece> usable = new ArrayList<>();
        int small = 0;
        for (Piece piece : log.pieces()) {
            if (piece.to() > records.startOffset()
                    && piece.to() <= records.endOffset()
                    && present.contains(piece.bytes().object())) {
                usable.add(piece);
                small = piece.bytes().size() < SMALL_BYTES ? small + 1 : 0;
            }
            if (small == MAX_SMALL_PIECES) {
                usable.subList(usable.size() - small, usable.size()).clear();
                small = 0;
            }
        }
        return new Log(
                log.topicId(), log.partition(), log.startOffset(), log.endOffset(), log.firstDirtyOffset(), usable);
    }

    private static long endOf(Log log) {
        return log.pieces().isEmpty()
                ? -1
                : log.pieces().get(log.pieces().size() - 1).to();
    }
}
