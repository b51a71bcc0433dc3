package io.highwater.broker.backup.store;

import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the backups that have a topic which all later ones of their history have excluded. */
final class LastBackups {
    private LastBackups() {}

    /**
     * Gives each such backup with a sentence about it. Reads back only as far as topics were excluded.
     *
     * @param all a history, oldest first
     * @param count how many of the oldest to look at
     */
    static SortedMap<BackupId, String> among(BackupStore store, List<BackupId> all, int count) throws IOException {
        SortedMap<BackupId, String> found = new TreeMap<>();
        Set<List<String>> laterExclusions = new HashSet<>();
        for (int at = all.size() - 1; count > 0 && at >= 0 && !laterExclusions.contains(List.of()); at--) {
            Manifest backup = store.manifest(all.get(at));
            if (at < count && !laterExclusions.contains(backup.excludedTopics())) {
                List<String> topics = store.readJson(backup.catalog(), BackupCatalog.class).topics().stream()
                        .map(BackupCatalog.Topic::name)
                        .filter(topic -> laterExclusions.stream()
                                .allMatch(patterns -> TopicPatterns.anyMatches(patterns, topic)))
                        .toList();
                if (!topics.isEmpty()) {
                    found.put(
                            all.get(at),
                            "the backup " + backup.id() + " is the last one with " + Phrases.list(topics)
                                    + ", and stays until a backup no longer excludes that, or you delete it");
                }
            }
            laterExclusions.add(backup.excludedTopics());
        }
        return found;
    }
}
