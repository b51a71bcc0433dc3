package io.highwater.cli.apply;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.Suspension;
import io.highwater.broker.backup.store.TopicRestoreMark;
import io.highwater.broker.backup.store.UnfinishedTopics;
import io.highwater.cli.backup.restore.RestorePlan;
import io.highwater.controlplane.TopicDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/** The settings of topics that a reassignment, a move or a restore owns for a while. Pure. */
final class SystemSettings {
    private static final String TIERED = TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG;

    private SystemSettings() {}

    /**
     * The topic's own settings as they will be afterwards. Null while a restore writes it: only the backup has them.
     *
     * @param saved the topic in the unfinished restore of the whole cluster, if there is one
     */
    static @Nullable SortedMap<String, String> without(Map<String, String> own, BackupCatalog.@Nullable Topic saved) {
        if (UnfinishedTopics.ifIncomplete("", own) != null) {
            return null;
        }
        SortedMap<String, String> settings = new TreeMap<>(own);
        TopicRestoreMark mark = TopicRestoreMark.in(own);
        if (mark != null) {
            giveBack(settings, mark.pending(own), mark.suspended());
        } else if (saved != null) {
            List<String> pending = new ArrayList<>(RestorePlan.suspendedSettings(saved));
            pending.removeIf(name -> !Suspension.isPending(name, own, saved.settings()));
            if (Boolean.parseBoolean(saved.settings().get(TIERED)) && !own.containsKey(TIERED)) {
                pending.add(TIERED);
            }
            giveBack(settings, pending, saved.settings());
        }
        settings.keySet().removeIf(name -> TopicDefinition.TEMPORARY.contains(name) || SettingValues.isDropped(name));
        return settings;
    }

    private static void giveBack(Map<String, String> settings, List<String> names, Map<String, String> original) {
        names.forEach(name -> settings.compute(name, (same, suspended) -> original.get(name)));
    }
}
