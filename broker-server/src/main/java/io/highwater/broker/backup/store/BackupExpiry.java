package io.highwater.broker.backup.store;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Deletes a history's old backups, and then the older objects that the others do not need. It can be repeated, and can
 * run beside a backup. Both follow from one rule: a backup uses objects of the complete one before it, and objects with
 * later ids than that one, and no others.
 */
public final class BackupExpiry {
    private static final int DELETIONS_AT_ONCE = 4;

    private BackupExpiry() {}

    /** What was deleted, or would be. */
    public record Result(List<String> expired, int deletedObjects) {}

    /** Gets a line before each deletion. */
    @FunctionalInterface
    public interface Progress {
        /** May end the expiry by an exception. */
        void accept(String line) throws IOException;
    }

    /** Keeps the newest backups, at least one. Deletes nothing unless it can read the first and the last of these. */
    public static Result run(BackupStore store, BackupHistory history, int keep, boolean isDryRun, Progress progress)
            throws IOException {
        List<BackupId> all = history.backups();
        String tag = history.newest().tag();
        BackupId foreign = history.before();
        List<BackupId> expired = all.subList(0, Math.max(0, all.size() - Math.max(1, keep)));
        BackupId firstKept = all.get(expired.size());
        Predicate<BackupId> isOlder = id ->
                id.tag().equals(tag) && id.compareTo(firstKept) < 0 && (foreign == null || id.compareTo(foreign) > 0);
        ObjectNames unused = store.objects(tag, isOlder);
        store.unfinishedUploads().stream()
                .filter(name -> Optional.ofNullable(BackupId.ofObject(name))
                        .filter(isOlder)
                        .isPresent())
                .forEach(name -> unused.set(name, true));
        for (BackupId id : new TreeSet<>(List.of(firstKept, all.get(all.size() - 1)))) {
            Manifest kept = store.manifest(id);
            var unusedIdentity =
                    store.readIdentity(kept.metadata(), kept.catalog()); // without it, its history is a guess
            for (Extent index : kept.indexes()) {
                store.readIndex(
                        index,
                        log -> log.pieces()
                                .forEach(piece -> unused.set(piece.bytes().object(), false)));
            }
        }
        if (!isDryRun) {
            for (BackupId id : expired) {
                progress.accept("deleting " + id);
                store.deleteManifest(id);
            }
            delete(store, unused, progress);
        }
        return new Result(expired.stream().map(BackupId::toString).toList(), unused.size());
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
