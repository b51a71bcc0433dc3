package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.TestPropertySource;

/** Each test begins with an empty topic, while the application stays. */
@SpringBootTest(properties = "shop.topic=orders")
@HighwaterCluster(topics = "${shop.topic}", partitions = 2, bootstrapServersProperty = "shop.brokers")
class ResetTest {
    @Autowired
    Orders orders;

    @Autowired
    HighwaterTestCluster cluster;

    @BeforeEach
    void reset() {
        cluster.clear();
    }

    @RepeatedTest(3)
    void onlyItsOwnOrderIsThere() throws InterruptedException {
        orders.place("a book");

        assertThat(orders.next()).isEqualTo("a book");
        assertThat(cluster.awaitRecords("orders", 1))
                .extracting(TestRecord::value)
                .containsExactly("a book");
    }

    @Test
    void propertiesHaveTheAddress(@Value("${shop.brokers} ${spring.embedded.kafka.brokers}") String both) {
        assertThat(both).isEqualTo(cluster.bootstrapServers() + " " + cluster.bootstrapServers());
    }

    /** Its other property makes Spring start a second application, whose listener has the same group. */
    @Nested
    @TestPropertySource(properties = "shop.season=sale")
    class InAnotherApplication {
        @Test
        void theClusterIsAnother(@Autowired Orders own, HighwaterTestCluster ofThis) throws InterruptedException {
            own.place("a pen");

            assertThat(own.next()).isEqualTo("a pen");
            assertThat(ofThis.records("orders")).extracting(TestRecord::value).containsExactly("a pen");
        }
    }
}
