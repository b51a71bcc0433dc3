package io.highwater.cli.records;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Retry;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/** Keeps {@code produce} from writing records that the next check of retention would delete. For one thread. */
final class OldRecords {
    private static final long POLL_MS = 100;

    private final ChosenTopic topic;
    private final boolean isForced;
    private boolean isNew;
    private @Nullable TimestampRule rule;

    OldRecords(ChosenTopic topic, boolean isForced) {
        this.topic = topic;
        this.isForced = isForced;
    }

    /** Before the producer asks for the topic, which can create it. */
    void checkWhetherNew() throws InterruptedException {
        try (Admin admin = topic.cluster().impatientAdmin()) {
            var unused =
                    admin.describeTopics(List.of(topic.name())).allTopicNames().get();
        } catch (ExecutionException e) {
            isNew = e.getCause() instanceof UnknownTopicOrPartitionException; // the producer reports all else
        }
    }

    TimestampRule rule() {
        rule = rule == null ? TimestampRule.of(topic) : rule;
        return rule;
    }

    /** What to say of a timestamp, or null. Fails if the record would be lost. A topic that this run has created keeps it. */
    @Nullable
    String check(long timestamp, boolean isCopy) throws IOException, InterruptedException {
        String doubt = rule().doubt(timestamp, isCopy);
        if (rule().isReplaced() || !rule().expires(timestamp)) {
            return doubt;
        }
        String fact = "its timestamp is older than " + rule().retentionInWords();
        if (isNew && keepForEver()) {
            return fact + ", so the new topic gets retention.ms=-1. Set that when its records may go";
        } else if (isForced) {
            return fact + ", so it may be deleted at once";
        }
        throw new IOException(fact + ", which would delete it at once. "
                + (rule().isAssumed()
                        ? "Let this user read the settings of " + topic.name() + " with DescribeConfigs"
                        : "Raise the retention.ms of " + topic.name())
                + ", remove the field timestamp so that the record counts as new, or add --force");
    }

    /** False if this user may not. */
    private boolean keepForEver() throws InterruptedException {
        isNew = false;
        var change =
                new AlterConfigOp(new ConfigEntry(TopicConfig.RETENTION_MS_CONFIG, "-1"), AlterConfigOp.OpType.SET);
        try (Admin admin = topic.cluster().admin()) {
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), List.of(change)))
                    .all()
                    .get();
        } catch (ExecutionException e) {
            return false;
        }
        rule = Retry.every(POLL_MS, topic.cluster().timeoutMs(), Clock.SYSTEM)
                .until(() -> TimestampRule.of(topic), now -> now.retentionMs() < 0);
        return rule.retentionMs() < 0;
    }
}
