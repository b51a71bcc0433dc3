package com.example.shop;

import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import org.junit.jupiter.api.Test;

@HighwaterCluster(brokers = 3, topics = "orders", partitions = 1)
class PlainTest {
    @Test
    void firstRecord(HighwaterTestCluster cluster) {
        PlainClients.writeAndRead(cluster.bootstrapServers(), Timing::printFirstRecord);
    }
}
