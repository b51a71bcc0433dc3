package com.example.shop;

import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;

@EmbeddedKafka(topics = "orders", partitions = 1)
class PlainTest {
    @Test
    void firstRecord(EmbeddedKafkaBroker cluster) {
        Timing.printServing();
        PlainClients.writeAndRead(cluster.getBrokersAsString(), Timing::printFirstRecord);
    }
}
