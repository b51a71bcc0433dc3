package com.example.shop;

import io.highwater.testkit.HighwaterCluster;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest(properties = "spring.kafka.consumer.auto-offset-reset=earliest")
@HighwaterCluster(brokers = 3, topics = "orders", partitions = 1)
@DirtiesContext
class SpringTest {
    @Test
    void firstRecord(@Autowired Shop shop) throws InterruptedException {
        shop.order("a book");
        Timing.printFirstRecord();
    }
}
