package io.highwater.broker.backup.store;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Deletes a cluster's old backups, and then the objects that no other one needs. It can be repeated, and can run beside
 * a backup: that builds on the newest complete one, which always stays, and names its own objects by a later id.
 */
public final class BackupExpiry {
    private static final int DELETIONS_AT_ONCE = 4;

    private BackupExpiry() {}

    /** What was deleted, or would be. */
    public record Result(List<String> expired, int deletedObjects) {}

    /**
     * Keeps the newest backups, at least one. Deletes nothing unless it can read what these need.
     *
     * @param progress gets a line now and then
     */
    public static Result run(BackupStore store, String tag, int keep, boolean isDryRun, Consumer<String> progress)
            throws IOException {
        List<BackupId> all =
                store.backups().stream().filter(id -> id.tag().equals(tag)).toList();
        if (all.isEmpty()) {
            return new Result(List.of(), 0);
        }
        int firstKept = Math.max(0, all.size() - Math.max(1, keep));
        BackupId newest = all.get(all.size() - 1);
        Set<String> unused = store.objects(tag);
        unused.addAll(store.unfinishedUploads());
        unused.removeIf(name -> {
            BackupId id = BackupId.ofObject(name);
            return id == null || !id.tag().equals(tag) || id.compareTo(newest) >= 0;
        });
        for (BackupId id : all.subList(firstKept, all.size())) {
            progress.accept("reading what " + id + " needs");
            Manifest manifest = store.manifest(id);
            unused.remove(manifest.records().object());
            unused.remove(manifest.catalog().object());
            for (Extent index : manifest.indexes()) {
                unused.remove(index.object());
                for (LogIndex.Log log : store.readJson(index, LogIndex.class).logs()) {
                    log.pieces().forEach(piece -> unused.remove(piece.bytes().object()));
                }
            }
        }
        List<BackupId> expired = all.subList(0, firstKept);
        if (!isDryRun) {
            for (BackupId id : expired) {
                store.deleteManifest(id);
            }
            delete(store, unused, progress);
        }
        return new Result(expired.stream().map(BackupId::toString).toList(), unused.size());
    }

    private static void delete(BackupStore store, Set<String> names, Consumer<String> progress) throws IOException {
        Deque<BackupStore.Call<Boolean>> running = new ArrayDeque<>();
        int left = names.size();
        for (String name : names) {
            progress.accept(left-- + " objects are still to be deleted");
            running.add(store.beginDelete(name));
            while (running.size() >= DELETIONS_AT_ONCE || (left == 0 && !running.isEmpty())) {
                var unused = running.remove().await();
            }
        }
    }
}
