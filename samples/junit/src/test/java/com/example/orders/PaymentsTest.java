package com.example.orders;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.highwater.testkit.Fault;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestRecord;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@HighwaterCluster(topics = "payments")
class PaymentsTest {
    private Fault lost;

    @BeforeEach
    void loseOneResponse(HighwaterTestCluster cluster) {
        cluster.clear();
        lost = cluster.requests("PRODUCE").first(1).loseResponse();
    }

    @Test
    void theBugALostResponseBooksAPaymentTwice(HighwaterTestCluster cluster) throws Exception {
        new Payments(cluster.bootstrapServers(), "1").book("rent");

        assertEquals(List.of("rent", "rent"), booked(cluster));
    }

    @Test
    void theCorrectedApplicationBooksItOnce(HighwaterTestCluster cluster) throws Exception {
        new Payments(cluster.bootstrapServers(), "all").book("rent");

        assertEquals(List.of("rent"), booked(cluster));
        assertEquals(1, lost.hits());
    }

    private static List<String> booked(HighwaterTestCluster cluster) {
        return cluster.records("payments").stream().map(TestRecord::value).toList();
    }
}
