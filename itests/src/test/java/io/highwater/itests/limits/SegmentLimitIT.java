package io.highwater.itests.limits;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.Clients;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;

@HighwaterCluster(
        brokers = 1,
        config = {
            "highwater.state.max.bytes=100000",
            "log.retention.check.interval.ms=200",
            "log.initial.task.delay.ms=0",
            "log.retention.ms=-1"
        })
class SegmentLimitIT {
    private static final TopicPartition TINY = new TopicPartition("tiny", 0);

    @Test
    void aLogWithManySmallSegmentsGetsNoRecordsUntilSomeAreDeleted(HighwaterTestCluster cluster) throws Exception {
        Admin admin = Clients.admin(cluster);
        admin.createTopics(List.of(new NewTopic(TINY.topic(), 1, (short) 1).configs(Map.of("segment.ms", "1"))))
                .all()
                .get();
        cluster.createTopic("orders", 1);

        try (var producer =
                Clients.producer(cluster.bootstrapServers(), Map.of("enable.idempotence", "false", "linger.ms", "0"))) {
            assertThatThrownBy(() -> {
                        for (long i = 1; i < 20_000; i++) {
                            producer.send(new ProducerRecord<>(TINY.topic(), 0, 10 * i, null, "a"))
                                    .get();
                        }
                    })
                    .hasCauseInstanceOf(PolicyViolationException.class)
                    .hasMessageContainingAll("tiny-0", "small segments", "highwater.state.max.bytes");
            producer.send(new ProducerRecord<>("orders", "a")).get();

            admin.deleteRecords(Map.of(TINY, RecordsToDelete.beforeOffset(-1)))
                    .all()
                    .get();
            await().ignoreException(ExecutionException.class)
                    .untilAsserted(() -> producer.send(new ProducerRecord<>(TINY.topic(), "a"))
                            .get());
        }
    }
}
