package io.highwater.testkit;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static io.highwater.testkit.PartitionCondition.logEndOffset;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Followers whose fetches may wait for an hour. */
class LongPollTest {
    @Test
    @HighwaterCluster(
            brokers = 2,
            config = {
                "replica.fetch.wait.max.ms=3600000",
                "replica.lag.time.max.ms=7200000",
                "replica.socket.timeout.ms=7200000"
            })
    void aNewPartitionDoesNotWaitForTheFetchOfIdleOnes(HighwaterTestCluster cluster) throws Exception {
        for (String topic : List.of("first", "second", "third")) {
            cluster.createTopic(topic, List.of(List.of(1, 2)), Map.of("min.insync.replicas", "2"));

            TestClients.write(cluster, topic, "a");

            cluster.await(topic, 0, logEndOffset(2, 1));
            cluster.await(topic, 0, fullyReplicated());
        }
    }
}
