package io.highwater.broker.coordinator.share;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.partition.Isolation;
import io.highwater.controlplane.ClusterImage;
import io.highwater.coordination.delivery.DeliveryLimits;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one share group at one moment: its own, within the broker's bounds, or else the broker's.
 *
 * @param offsetReset {@code earliest}, {@code latest} or {@code by_duration:} with an ISO 8601 duration
 * @param deadLetterTopic empty without a dead-letter queue
 * @param copiesDeadLetters whether they get the key and value of their records
 */
public record ShareSettings(
        DeliveryLimits limits,
        Isolation isolation,
        String offsetReset,
        String deadLetterTopic,
        boolean copiesDeadLetters) {
    public static final String FEATURE = "share.version";

    private static final int DEAD_LETTERS_FROM = 2;

    public static ShareSettings of(String group, ClusterImage image, BrokerConfig broker) {
        Map<String, String> own = image.config(new ConfigResource(ConfigResource.Type.GROUP, group));
        String deadLetterTopic = image.finalizedFeature(FEATURE) >= DEAD_LETTERS_FROM
                ? text(own, "errors.deadletterqueue.topic.name", "")
                : "";
        DeliveryLimits limits = new DeliveryLimits(
                bounded(
                        own.get("share.delivery.count.limit"),
                        broker.getInt("group.share.delivery.count.limit"),
                        broker.getInt("group.share.min.delivery.count.limit"),
                        broker.getInt("group.share.max.delivery.count.limit")),
                bounded(
                        own.get("share.partition.max.record.locks"),
                        broker.getInt("group.share.partition.max.record.locks"),
                        broker.getInt("group.share.min.partition.max.record.locks"),
                        broker.getInt("group.share.max.partition.max.record.locks")),
                bounded(
                        own.get("share.record.lock.duration.ms"),
                        broker.getInt("group.share.record.lock.duration.ms"),
                        broker.getInt("group.share.min.record.lock.duration.ms"),
                        broker.getInt("group.share.max.record.lock.duration.ms")),
                Boolean.parseBoolean(text(own, "share.renew.acknowledge.enable", "true")),
                !deadLetterTopic.isEmpty());
        return new ShareSettings(
                limits,
                text(own, "share.isolation.level", "").equalsIgnoreCase("read_committed")
                        ? Isolation.LAST_STABLE_OFFSET
                        : Isolation.HIGH_WATERMARK,
                text(own, "share.auto.offset.reset", "latest"),
                deadLetterTopic,
                Boolean.parseBoolean(text(own, "errors.deadletterqueue.copy.record.enable", "false")));
    }

    private static String text(Map<String, String> own, String name, String otherwise) {
        return own.getOrDefault(name, otherwise).trim();
    }

    /** The controller has checked the value, but perhaps against other bounds. */
    private static int bounded(@Nullable String own, int otherwise, int min, int max) {
        return own == null ? otherwise : Math.max(min, Math.min(max, Integer.parseInt(own.trim())));
    }
}
