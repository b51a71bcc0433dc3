package com.example.shop;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest(properties = "spring.kafka.consumer.auto-offset-reset=earliest")
@EmbeddedKafka(topics = "orders", partitions = 1)
@DirtiesContext
class SpringTest {
    @Test
    void firstRecord(@Autowired Shop shop) throws InterruptedException {
        shop.order("a book");
        Timing.printFirstRecord();
    }
}
