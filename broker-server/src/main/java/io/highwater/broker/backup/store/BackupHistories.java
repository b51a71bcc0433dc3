package io.highwater.broker.backup.store;

import io.highwater.controlplane.MetadataIdentity;
import io.highwater.tiering.store.MissingObjectException;
import io.highwater.tiering.store.UnreadableObjectException;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Divides one listing of a store into histories, and finds the one that a cluster continues. For one thread. */
public final class BackupHistories {
    private final BackupStore store;
    private final NavigableSet<BackupId> all;
    private final Map<String, NavigableSet<BackupId>> byTag = new HashMap<>();
    private final Map<BackupId, BackupHistory> known = new HashMap<>();

    /** Lists the complete backups. */
    public BackupHistories(BackupStore store) throws IOException {
        this.store = store;
        this.all = store.backups();
        all.forEach(
                id -> byTag.computeIfAbsent(id.tag(), tag -> new TreeSet<>()).add(id));
    }

    /** Of all clusters, oldest first. */
    public NavigableSet<BackupId> backups() {
        return all;
    }

    /** The history that has this backup. */
    public BackupHistory of(BackupId id) throws IOException {
        if (!all.contains(id)) {
            throw new IOException("the store has no backup " + id + "; highwater backup list shows what it has");
        }
        BackupHistory history = endingAt(withTagOf(id).last());
        while (history.name().compareTo(id) > 0) {
            history = endingAt(Objects.requireNonNull(history.before()));
        }
        return history;
    }

    /** The newest backup of each tag of a cluster id, newest first. Only these can be continued. */
    public List<BackupId> newestOf(String clusterId) {
        return BackupId.tagsOf(clusterId)
                .map(byTag::get)
                .filter(Objects::nonNull)
                .map(NavigableSet::last)
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** The newest backup of the history that a cluster continues; null if it has none. */
    public @Nullable BackupId continuedBy(String clusterId, MetadataIdentity cluster) throws IOException {
        for (BackupId newest : newestOf(clusterId)) {
            try {
                ReadableBackup last = readableFrom(newest);
                if (last != null && cluster.continues(last.identity)) {
                    return newest;
                }
            } catch (UnreadableObjectException archived) {
                // That history stays as it is, and each backup of a new one warns of it.
            }
        }
        return null;
    }

    /** The newest backup with this cluster id that is not of this history; null if there is none. */
    public @Nullable BackupId newestOutside(BackupHistory history, String clusterId) {
        return Stream.concat(newestOf(clusterId).stream(), Stream.ofNullable(history.before()))
                .filter(id -> !id.equals(history.newest()))
                .max(Comparator.naturalOrder())
                .orElse(null);
    }

    /** For a new history. It stays the same until a backup is complete, so that the next attempt finds the uploads. */
    public String freeTag(String clusterId) throws IOException {
        return BackupId.tagsOf(clusterId)
                .filter(tag -> !byTag.containsKey(tag))
                .findFirst()
                .orElseThrow(() -> new IOException("the store has " + BackupId.MAX_TAGS + " histories of cluster "
                        + clusterId + ": delete some, or use another store"));
    }

    private BackupHistory endingAt(BackupId newest) throws IOException {
        BackupHistory history = known.get(newest);
        if (history == null) {
            BackupId name = nameOf(newest);
            NavigableSet<BackupId> ids = withTagOf(newest);
            history = new BackupHistory(name, List.copyOf(ids.subSet(name, true, newest, true)), ids.lower(name));
            known.put(newest, history);
        }
        return history;
    }

    /** A manifest of release 0.5 names no history, so its metadata are compared with those before them. */
    private BackupId nameOf(BackupId newest) throws IOException {
        ReadableBackup first = readableFrom(newest);
        if (first == null) {
            return newest;
        }
        while (true) {
            BackupId id = first.manifest.parsedId();
            BackupId named = BackupId.parse(String.valueOf(first.manifest.history()));
            if (named != null && named.compareTo(id) <= 0) {
                return named;
            }
            ReadableBackup earlier = readableFrom(withTagOf(id).lower(id));
            if (earlier == null || !first.identity.continues(earlier.identity)) {
                return id;
            }
            first = earlier;
        }
    }

    private record ReadableBackup(Manifest manifest, MetadataIdentity identity) {}

    /**
     * This backup, or the last one before it whose metadata are whole. Nobody can restore the others, so they count as
     * part of the history before them. A store that does not answer proves nothing, and fails the call.
     */
    private @Nullable ReadableBackup readableFrom(@Nullable BackupId newest) throws IOException {
        for (BackupId id = newest; id != null; id = withTagOf(id).lower(id)) {
            try {
                Manifest manifest = store.manifest(id);
                return new ReadableBackup(manifest, store.readIdentity(manifest.metadata(), manifest.catalog()));
            } catch (AlteredObjectException | MissingObjectException e) {
                // The commands that need this backup name the object.
            }
        }
        return null;
    }

    private NavigableSet<BackupId> withTagOf(BackupId id) {
        return Objects.requireNonNull(byTag.get(id.tag()));
    }
}
