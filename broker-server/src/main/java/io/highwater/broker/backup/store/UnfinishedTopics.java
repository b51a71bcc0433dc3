package io.highwater.broker.backup.store;

import io.highwater.controlplane.ClusterImage;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/** Says which restores of topics are unfinished, and what to do, for {@code why}, backups and {@code --finish}. Pure. */
public final class UnfinishedTopics {
    /** Release 0.6 leaves no mark. But a topic has all these settings only while that writes it. */
    private static final Map<String, String> WHILE_0_6_WRITES = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE,
            TopicConfig.RETENTION_MS_CONFIG, "-1",
            TopicConfig.RETENTION_BYTES_CONFIG, "-1",
            TopicConfig.MAX_MESSAGE_BYTES_CONFIG, "104857600",
            TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, "CreateTime",
            TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG, Long.toString(Long.MAX_VALUE),
            TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG, Long.toString(Long.MAX_VALUE));

    /** Incomplete restores of more backups get no sentence. */
    private static final int MAX_BACKUPS = 5;

    private UnfinishedTopics() {}

    /** Sentences about these topics of a cluster; none if all their restores are finished. */
    public static List<String> among(Collection<String> topics, ClusterImage image) {
        List<String> suspended = new ArrayList<>();
        Map<String, List<String>> incomplete = new TreeMap<>();
        for (String topic : topics) {
            Map<String, String> own = image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic));
            TopicRestoreMark mark = TopicRestoreMark.in(own);
            String source = sourceIfIncomplete(own);
            if (source != null) {
                incomplete.computeIfAbsent(source, unused -> new ArrayList<>()).add(topic);
            } else if (mark != null && !mark.pending(own).isEmpty()) {
                suspended.add(topic);
            }
        }
        List<String> sentences = new ArrayList<>();
        incomplete.entrySet().stream()
                .limit(MAX_BACKUPS)
                .forEachOrdered(each -> sentences.add(incomplete(each.getValue(), each.getKey())));
        if (!suspended.isEmpty()) {
            sentences.add("The restore of " + namesOf(suspended) + " is not finished: retention, compaction or tiering"
                    + " is still off. When old records may expire, run: highwater restore --finish --topics "
                    + (suspended.size() == 1 ? suspended.getFirst() : "LIST") + " --bootstrap-server HOST:PORT");
        }
        return sentences;
    }

    /** A sentence if a restore still writes the topic with these settings of its own, or has stopped halfway. */
    public static @Nullable String ifIncomplete(String topic, Map<String, String> own) {
        String source = sourceIfIncomplete(own);
        return source == null ? null : incomplete(List.of(topic), source);
    }

    /** A warning if a backup has saved this topic while it was half restored. Restoring it again drops its mark. */
    public static Optional<String> inBackup(BackupCatalog.Topic topic) {
        return Optional.ofNullable(sourceIfIncomplete(topic.settings()))
                .map(source -> "Warning: this backup has " + topic.name() + " as an incomplete restore had left it, so"
                        + " it may lack records, and has no retention. Name an earlier backup to get the whole topic.");
    }

    private static @Nullable String sourceIfIncomplete(Map<String, String> own) {
        TopicRestoreMark mark = TopicRestoreMark.in(own);
        if (mark != null) {
            return mark.isWritten() ? null : "the backup " + mark.backup();
        }
        return own.entrySet().containsAll(WHILE_0_6_WRITES.entrySet()) ? "the same backup" : null;
    }

    private static String incomplete(List<String> topics, String source) {
        return "The restore of " + namesOf(topics) + " is not complete, so records may be missing, and retention and"
                + " compaction are off. Unless it still runs, run highwater restore --topics again, with " + source
                + " and the same options. To give it up, delete what it has restored, or keep that and delete its"
                + " setting " + TopicRestoreMark.SETTING + ".";
    }

    private static String namesOf(List<String> topics) {
        return Phrases.list(topics.stream().sorted().toList());
    }
}
