package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Waits for the state of partitions. */
public final class Conditions {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Conditions() {}

    /** Begins a wait that looks often, and that the death of another thread does not end. */
    static ConditionFactory await(String what) {
        return Awaitility.await(what)
                .dontCatchUncaughtExceptions()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50));
    }

    /** Waits until every partition has all its replicas in sync. */
    static void awaitFullIsr(Admin admin, String topic) {
        awaitIsr(admin, topic, SoakCluster.SIZE);
    }

    /** Waits until every partition has this number of replicas in sync. */
    public static void awaitIsr(Admin admin, String topic, int size) {
        Awaitility.await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            TopicDescription description = describe(admin, topic);
            assertThat(description.partitions()).allMatch(one -> one.isr().size() == size);
        });
    }

    /** Waits until each partition of these topics has a leader. */
    public static void awaitLeaders(Admin admin, String... topics) {
        Awaitility.await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            for (String topic : topics) {
                assertThat(describe(admin, topic).partitions())
                        .allMatch(one -> one.leader() != null && !one.leader().isEmpty());
            }
        });
    }

    /** Waits until the preferred leader leads, and triggers elections until then. */
    static void awaitPreferredLeader(Admin admin, TopicPartition partition, int id) {
        Awaitility.await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
            var unused = admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                    .partitions()
                    .get();
            TopicDescription description = describe(admin, partition.topic());
            return description.partitions().get(partition.partition()).leader().id() == id;
        });
    }

    static TopicDescription describe(Admin admin, String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next();
    }
}
