package com.example.shop;

import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import org.junit.jupiter.api.Test;

@HighwaterCluster(topics = "orders", partitions = 1)
class KitTest {
    @Test
    void firstRecord(HighwaterTestCluster cluster) {
        Timing.printServing();
        PlainClients.writeAndRead(cluster.bootstrapServers(), Timing::printFirstRecord);
    }
}
