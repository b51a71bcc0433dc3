package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker that restarts quickly does not wait until its previous session ends, which would take a minute here. */
@HighwaterCluster(
        brokers = 3,
        config = {"broker.session.timeout.ms=60000", "initial.broker.registration.timeout.ms=30000"})
@Tag("long")
@Tag("portable")
class RestartTest {
    private final HighwaterTestCluster cluster;

    RestartTest(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @AfterEach
    void endFaultsAndStartAll() {
        cluster.startAll();
    }

    @Test
    void aBrokerStartsAtOnceAfterACleanShutdown() {
        TestBroker broker = standby();

        broker.restart();

        assertThat(cluster.isFenced(broker.id())).isFalse();
    }

    @Test
    void aBrokerStartsAtOnceAfterAKill() {
        TestBroker broker = standby();
        broker.kill();

        broker.start();

        assertThat(cluster.isFenced(broker.id())).isFalse();
    }

    @Test
    void aBrokerThatBreaksDownStopsAloneAndStartsAgain() {
        TestBroker broker = standby();

        Objects.requireNonNull(broker.inside()).eventLoops().get(0).execute(() -> {
            throw new InternalError("a fault occurred in an unsafe memory access operation");
        });

        cluster.awaitFenced(broker.id(), true);
        assertThat(cluster.brokers()).filteredOn(each -> !each.isRunning()).containsExactly(broker);
        broker.start();
        assertThat(cluster.isFenced(broker.id())).isFalse();
    }

    @Test
    void allBrokersStartAtOnceAfterAPowerCut() {
        cluster.createTopic("orders", List.of(List.of(1, 2, 3)), Map.of());
        TestClients.write(cluster, "orders", "a");
        cluster.brokers().forEach(TestBroker::kill);

        cluster.startAll();

        assertThat(TestClients.read(cluster, "orders", 1)).containsExactly("a");
    }

    private TestBroker standby() {
        TestBroker controller = cluster.controller();
        return cluster.brokers().stream()
                .filter(each -> each != controller)
                .findFirst()
                .orElseThrow();
    }
}
