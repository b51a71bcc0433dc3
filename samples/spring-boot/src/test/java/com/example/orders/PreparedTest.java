package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** The application does not start without its topic, which needs settings of its own. */
@SpringBootTest(properties = "spring.kafka.listener.missing-topics-fatal=true")
@HighwaterCluster(config = "auto.create.topics.enable=false")
class PreparedTest {
    @BeforeAll
    static void beforeTheApplicationStarts(HighwaterTestCluster cluster) {
        cluster.createTopic("orders", 3, 1, Map.of("retention.ms", "-1"));
    }

    @Test
    void aPlacedOrderIsPacked(@Autowired Orders orders) throws InterruptedException {
        orders.place("a book");

        assertThat(orders.next()).isEqualTo("a book");
    }
}
