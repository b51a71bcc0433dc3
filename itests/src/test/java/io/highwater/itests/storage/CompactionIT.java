package io.highwater.itests.storage;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a compacted topic accepts. {@link KilledBrokerIT} interrupts compactions. */
@Tag("long")
@Tag("portable")
class CompactionIT {
    private static final String TOPIC = "prices";

    @Test
    @HighwaterCluster
    void aRecordWithoutAKeyIsRefused(HighwaterTestCluster cluster) {
        cluster.createTopic(TOPIC, 1, 1, Map.of("cleanup.policy", "compact"));

        assertThatThrownBy(() -> Clients.write(
                        cluster.bootstrapServers(), List.of(new ProducerRecord<>(TOPIC, "value")), Map.of()))
                .hasRootCauseInstanceOf(InvalidRecordException.class);
    }
}
