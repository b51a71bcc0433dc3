package io.highwater.cli.backup;

import io.highwater.broker.backup.store.BackupCatalog.Topic;
import io.highwater.broker.backup.store.Suspension;
import io.highwater.broker.backup.store.TopicRestoreMark;
import io.highwater.broker.backup.store.UnfinishedTopics;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/** Decides what {@code --finish} does with the topics that were restored into a running cluster. Pure. */
final class MarkedTopics {
    /** Those to finish, each with the settings that it gets back. */
    final List<Topic> ready = new ArrayList<>();

    /** A sentence for each that stays unfinished. */
    final List<String> faults = new ArrayList<>();

    /** All that such a restore has left unfinished, whichever backup they come from. */
    final Set<String> names = new HashSet<>();

    /** Those of {@link #names} that are left alone, because the user has named another backup. */
    final List<String> ofOtherBackups = new ArrayList<>();

    private final List<String> withoutRetention = new ArrayList<>();

    /** @param id only the topics from this backup; null for all */
    MarkedTopics(Map<String, ShownSettings> topics, @Nullable String id) {
        topics.forEach((name, settings) -> add(name, settings, id));
    }

    boolean isEmpty() {
        return ready.isEmpty() && faults.isEmpty();
    }

    /** The names of those that are ready or have a fault, sorted. */
    List<String> unfinished() {
        return names.stream()
                .filter(name -> !ofOtherBackups.contains(name))
                .sorted()
                .toList();
    }

    /** For a user who has found nothing to finish, and may wonder why. */
    List<String> hints() {
        List<String> hints = new ArrayList<>();
        if (!ofOtherBackups.isEmpty()) {
            hints.add("Unfinished, but restored from another backup: " + Phrases.list(ofOtherBackups)
                    + ". Name no backup to finish them.");
        }
        if (!withoutRetention.isEmpty()) {
            hints.add("Retention is off for " + Phrases.list(withoutRetention) + ". If release 0.6 has restored such a"
                    + " topic, it has left no mark: run the kafka-configs command that it printed.");
        }
        return hints;
    }

    private void add(String name, ShownSettings settings, @Nullable String id) {
        Map<String, String> own = settings.own();
        TopicRestoreMark mark = TopicRestoreMark.in(own);
        String incomplete = UnfinishedTopics.ifIncomplete(name, own);
        if (mark != null || incomplete != null) {
            names.add(name);
        }
        if (mark != null && id != null && !id.equals(mark.backup().toString())) {
            ofOtherBackups.add(name);
        } else if (incomplete != null) {
            faults.add(incomplete);
        } else if (mark != null) {
            addWritten(name, settings, mark);
        } else if (Suspension.UNLIMITED.equals(own.get(TopicConfig.RETENTION_MS_CONFIG))
                && Suspension.UNLIMITED.equals(own.get(TopicConfig.RETENTION_BYTES_CONFIG))) {
            withoutRetention.add(name);
        }
    }

    private void addWritten(String name, ShownSettings settings, TopicRestoreMark mark) {
        List<String> missing = mark.pending(settings.own()).contains(TopicConfig.RETENTION_MS_CONFIG)
                ? mark.fileSettings().missingRetention(settings.ofBrokers())
                : List.of();
        for (String sentence : missing) {
            faults.add(name + " would get the defaults of these brokers. " + sentence
                    + " With kafka-configs, give the brokers that setting, or the topic a retention.ms of its own.");
        }
        if (missing.isEmpty()) {
            Map<String, String> wanted = new HashMap<>(mark.suspended());
            String throttles = TopicRestoreMark.othersIn(settings.own());
            if (!throttles.isEmpty()) {
                wanted.put(TopicRestoreMark.SETTING, throttles);
            }
            ready.add(new Topic(name, "", wanted, List.of()));
        }
    }
}
