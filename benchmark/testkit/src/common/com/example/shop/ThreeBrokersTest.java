package com.example.shop;

import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;

@EmbeddedKafka(count = 3, topics = "orders", partitions = 1, brokerProperties = ThreeBrokersTest.STAYS_ALIVE)
class ThreeBrokersTest {
    /** With the default of 2 s, two of the three embedded controllers fail that long after their election. */
    static final String STAYS_ALIVE = "controller.quorum.fetch.timeout.ms=600000";

    @Test
    void firstRecord(EmbeddedKafkaBroker cluster) {
        Timing.printServing();
        PlainClients.writeAndRead(cluster.getBrokersAsString(), Timing::printFirstRecord);
    }
}
