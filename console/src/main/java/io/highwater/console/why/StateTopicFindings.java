package io.highwater.console.why;

import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.internals.Topic;

/** The topics of coordinators that cannot be written. That can stop the readers and writers of any topic. Pure. */
final class StateTopicFindings {
    private static final Map<String, String> EFFECTS = new TreeMap<>(Map.of(
            Topic.GROUP_METADATA_TOPIC_NAME, "Groups that are stored there cannot begin, rebalance or commit.",
            Topic.TRANSACTION_STATE_TOPIC_NAME, "Transactions that are stored there cannot begin or end.",
            Topic.SHARE_GROUP_STATE_TOPIC_NAME, "Share groups that are stored there cannot finish records."));

    private StateTopicFindings() {}

    /** The partitions whose leaders have to be asked. */
    static List<PartitionView> partitions(ClusterImage image) {
        return EFFECTS.keySet().stream()
                .flatMap(topic -> partitions(image, topic).stream())
                .toList();
    }

    /** @param subject the topic in question, which has its own findings */
    static List<Finding> of(Evidence evidence, String subject) {
        return of(
                evidence,
                partitions(evidence.image()).stream()
                        .filter(each -> !each.topic().equals(subject))
                        .toList());
    }

    static List<Finding> of(Evidence evidence, List<PartitionView> all) {
        List<Finding> findings = new ArrayList<>();
        EFFECTS.forEach((topic, effect) -> {
            List<PartitionView> partitions =
                    all.stream().filter(each -> each.topic().equals(topic)).toList();
            for (Finding each : new PartitionFindings(evidence, partitions).ofWriting()) {
                findings.add(new Finding(each.cause(), true, null, each.text() + " " + effect));
            }
        });
        return findings;
    }

    private static List<PartitionView> partitions(ClusterImage image, String topic) {
        TopicView found = image.topic(topic);
        return found == null ? List.of() : found.partitions();
    }
}
