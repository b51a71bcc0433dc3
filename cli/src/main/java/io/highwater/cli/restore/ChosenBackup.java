package io.highwater.cli.restore;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.text.Phrases;
import io.highwater.tiering.store.UnreadableObjectException;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The backup from which topics are restored. */
record ChosenBackup(Manifest manifest, BackupCatalog catalog) {
    static ChosenBackup read(BackupStore store, BackupId id) throws IOException {
        Manifest manifest = store.manifest(id);
        return new ChosenBackup(manifest, store.readJson(manifest.catalog(), BackupCatalog.class));
    }

    /**
     * The newest backup with these topics, if it is the newest of each, and each name stands for one topic in all
     * backups.
     *
     * @param targetIds of the topics to write to. A backup of these was made after the deletion, and does not count
     */
    static ChosenBackup newestWith(BackupStore store, Set<String> names, Set<String> targetIds, BackupConsole console)
            throws IOException {
        ChosenBackup newest = null;
        Map<List<String>, String> newestByTopicIds = new LinkedHashMap<>();
        Map<String, String> newestByName = new HashMap<>();
        for (BackupId id : store.backups().descendingSet()) {
            console.progress("looking for the topics in " + id);
            ChosenBackup backup;
            try {
                backup = read(store, id);
            } catch (UnreadableObjectException e) {
                throw new IOException(
                        "cannot tell which topics the backup " + id + " has, so name the backup to use: "
                                + e.getMessage(),
                        e);
            }
            List<BackupCatalog.Topic> topics = names.stream()
                    .flatMap(name -> backup.find(name).stream())
                    .filter(topic -> !targetIds.contains(topic.id()))
                    .toList();
            topics.forEach(topic -> newestByName.putIfAbsent(topic.name(), id.toString()));
            if (topics.size() == names.size()) {
                newestByTopicIds.putIfAbsent(
                        topics.stream().map(BackupCatalog.Topic::id).toList(), id.toString());
                newest = newest == null ? backup : newest;
            }
        }
        List<String> missing =
                names.stream().filter(name -> !newestByName.containsKey(name)).toList();
        if (!missing.isEmpty()) {
            throw new IOException(
                    "no backup has " + Phrases.list(missing)
                            + (targetIds.isEmpty()
                                    ? ""
                                    : " from before a deletion. To restore a topic that still exists, give it another name with --as"));
        }
        if (newest == null || Set.copyOf(newestByName.values()).size() > 1) {
            // A backup with all of them would lack the last records of some.
            throw new IOException("the topics have different newest backups: "
                    + Phrases.list(names.stream()
                            .map(name -> name + " in " + newestByName.get(name))
                            .toList()) + ". Restore them one by one, or name the backup to use");
        }
        if (newestByTopicIds.size() > 1) {
            throw new IOException("the backups have different topics named " + Phrases.list(names)
                    + ", so name the backup to use. The last ones of each are "
                    + Phrases.list(newestByTopicIds.values()));
        }
        return newest;
    }

    BackupCatalog.Topic topic(String name) throws IOException {
        return find(name)
                .orElseThrow(() -> new IOException(
                        "the backup " + manifest.id() + " has no topic " + name + "; an earlier one may have it"));
    }

    Optional<BackupCatalog.Topic> find(String name) {
        return catalog.topics().stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst();
    }
}
