package io.highwater.broker.backup.store;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a history's old backups, and then the older objects that the others do not need. It can be repeated, and can
 * run beside a backup. Both follow from one rule: a backup uses objects of the complete one before it, and objects with
 * later ids than that one, and no others.
 */
public final class BackupExpiry {
    private static final int DELETIONS_AT_ONCE = 4;

    private BackupExpiry() {}

    /** What was deleted, or would be. A warning names a backup that stays beyond the count. */
    public record Result(List<String> expired, int deletedObjects, List<String> warnings) {}

    /** Gets a line before each deletion. */
    @FunctionalInterface
    public interface Progress {
        /** May end the expiry by an exception. */
        void accept(String line) throws IOException;
    }

    /**
     * Keeps the newest backups, at least one, and the {@link LastBackups} of excluded topics. Deletes nothing unless it
     * can read the latter, and the first and the last of the former.
     */
    public static Result run(BackupStore store, BackupHistory history, int keep, boolean isDryRun, Progress progress)
            throws IOException {
        List<BackupId> all = history.backups();
        Map<BackupId, String> leases = BackupLease.held(store);
        int surplus = Math.max(0, all.size() - Math.max(1, keep));
        List<BackupId> old = all.stream()
                .limit(surplus)
                .takeWhile(id -> !leases.containsKey(id))
                .toList();
        BackupId firstKept = all.get(old.size());
        Map<BackupId, String> last = LastBackups.among(store, all, old.size());
        List<BackupId> expired =
                old.stream().filter(id -> !last.containsKey(id)).toList();
        List<BackupId> staying = new ArrayList<>(last.keySet());
        staying.addAll(List.of(firstKept, history.newest()));
        Predicate<BackupId> isOlder =
                id -> id.compareTo(firstKept) < 0 && follows(id, firstKept.tag(), history.before());
        ObjectNames unused = unused(store, firstKept.tag(), isOlder, staying);
        if (!isDryRun) {
            for (BackupId id : expired) {
                progress.accept("deleting " + id);
                store.deleteManifest(id);
            }
            BackupLease.deleteAll(store, isOlder);
            delete(store, unused, progress);
        }
        List<String> warnings = new ArrayList<>(last.values());
        if (old.size() < surplus) {
            warnings.add(inUse(firstKept, leases) + "; it stays, with all later ones");
        }
        return new Result(expired.stream().map(BackupId::toString).toList(), unused.size(), warnings);
    }

    /**
     * Deletes one backup, also the last of a history, and the objects since the backup before it that the next one does
     * not need. It can be repeated when the manifest is gone.
     */
    public static Result deleteOne(BackupStore store, BackupId id, boolean isDryRun, Progress progress)
            throws IOException {
        Map<BackupId, String> leases = BackupLease.held(store);
        if (leases.containsKey(id)) {
            throw new IOException(inUse(id, leases));
        }
        NavigableSet<BackupId> all = store.backups();
        all.removeIf(each -> !each.tag().equals(id.tag()));
        Predicate<BackupId> isOwn = each -> each.compareTo(id) <= 0 && follows(each, id.tag(), all.lower(id));
        ObjectNames unused =
                unused(store, id.tag(), isOwn, Stream.ofNullable(all.higher(id)).toList());
        if (!all.contains(id) && unused.size() == 0) {
            throw new IOException("the store has no backup " + id + "; highwater backup list shows what it has");
        }
        if (!isDryRun) {
            store.deleteManifest(id);
            BackupId newest = store.newest(id.tag());
            if (newest != null && !all.contains(newest)) {
                throw new IOException("the new backup " + newest + " may need some of its objects: run this again");
            }
            BackupLease.deleteAll(store, isOwn);
            delete(store, unused, progress);
        }
        return new Result(all.contains(id) ? List.of(id.toString()) : List.of(), unused.size(), List.of());
    }

    private static String inUse(BackupId id, Map<BackupId, String> leases) {
        return "the backup " + id + " is in use, as " + leases.get(id)
                + " says; if no restore or verify runs, delete that object";
    }

    private static boolean follows(BackupId id, String tag, @Nullable BackupId before) {
        return id.tag().equals(tag) && (before == null || id.compareTo(before) > 0);
    }

    /** The objects of the older backups and attempts that those which stay do not name. */
    private static ObjectNames unused(
            BackupStore store, String tag, Predicate<BackupId> isOlder, List<BackupId> staying) throws IOException {
        ObjectNames unused = store.objects(tag, isOlder);
        store.unfinishedUploads().stream()
                .filter(name -> Optional.ofNullable(BackupId.ofObject(name))
                        .filter(isOlder)
                        .isPresent())
                .forEach(name -> unused.set(name, true));
        for (BackupId id : new TreeSet<>(staying)) {
            Manifest kept = store.manifest(id);
            var unusedIdentity =
                    store.readIdentity(kept.metadata(), kept.catalog()); // without it, its history is a guess
            unused.set(kept.metadata().object(), false);
            unused.set(kept.catalog().object(), false);
            for (Extent index : kept.indexes()) {
                unused.set(index.object(), false);
                store.readIndex(
                        index,
                        log -> log.pieces()
                                .forEach(piece -> unused.set(piece.bytes().object(), false)));
            }
        }
        return unused;
    }

    private static void delete(BackupStore store, ObjectNames names, Progress progress) throws IOException {
        Deque<StoreCalls.Call<Boolean>> running = new ArrayDeque<>();
        int left = names.size();
        for (String name : names.all()) {
            progress.accept(left-- + " objects are still to be deleted");
            running.add(store.beginDelete(name));
            while (running.size() >= DELETIONS_AT_ONCE || (left == 0 && !running.isEmpty())) {
                var unused = running.remove().await();
            }
        }
    }
}
