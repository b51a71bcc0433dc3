package com.example.shop;

import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** Each reset empties the listener's topic, and deletes another. */
@SpringBootTest(properties = "spring.kafka.consumer.auto-offset-reset=earliest")
@HighwaterCluster(brokers = 3, topics = "orders", partitions = 1)
class ResetTest {
    private static final int RESETS = 21;

    @Test
    void reset(@Autowired Shop shop, HighwaterTestCluster cluster) throws InterruptedException {
        long[] ms = new long[RESETS];
        for (int i = 0; i < RESETS; i++) {
            cluster.createTopic("payments", 3, 3);
            shop.order("book " + i);
            long startMs = Timing.nowMs();
            cluster.reset();
            ms[i] = Timing.nowMs() - startMs;
        }
        Timing.print("first, ms", ms[0]);
        Arrays.sort(ms);
        Timing.print("median of " + RESETS + ", ms", ms[RESETS / 2]);
    }
}
