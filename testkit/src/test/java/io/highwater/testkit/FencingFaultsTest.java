package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults that last until a broker's session has ended. It is a little longer than the kit's timeout for the quorum. */
@Tag("long")
@HighwaterCluster(brokers = 3, config = "broker.session.timeout.ms=5000")
class FencingFaultsTest {
    private final HighwaterTestCluster cluster;

    FencingFaultsTest(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @AfterEach
    void endFaults() {
        cluster.endFaults();
    }

    @Test
    void requestsAreSelectedByTheirBroker() {
        TestBroker controller = cluster.controller();
        TestBroker other = cluster.broker(controller.id() % 3 + 1);
        // At all brokers: on a busy machine another one may become the controller.
        List<HeldRequests> heartbeats = cluster.brokers().stream()
                .map(broker -> broker.requests("BROKER_HEARTBEAT")
                        .fromBroker(other.id())
                        .hold())
                .toList();

        cluster.awaitFenced(other.id(), true);

        assertThat(heartbeats.stream().mapToInt(HeldRequests::hits).sum()).isPositive();
        assertThat(cluster.isFenced(controller.id())).isFalse();
        heartbeats.forEach(HeldRequests::close);
        cluster.awaitFenced(other.id(), false);
    }

    @Test
    void aBrokerIsFencedIfItsPauseIsLongerThanItsSession() {
        int paused = cluster.controller().id() % 3 + 1;

        cluster.broker(paused).pause();
        cluster.awaitFenced(paused, true);

        cluster.broker(paused).resume();
        cluster.awaitFenced(paused, false);
    }

    @Test
    void aPausedControllerIsReplaced() {
        TestBroker controller = cluster.controller();

        controller.pause();
        cluster.awaitFenced(controller.id(), true);

        assertThat(cluster.controller()).isNotSameAs(controller); // although it has not heard of the new one
        assertThat(cluster.broker(controller.id() % 3 + 1).isPaused()).isFalse();
        controller.resume();
        cluster.awaitFenced(controller.id(), false);
    }

    @Test
    void aCutAffectsOneDirectionOnly() {
        int controller = cluster.controller().id();
        int other = controller % 3 + 1;
        int third = other % 3 + 1;

        cluster.cut(other, controller);
        cluster.cut(other, third); // on a busy machine it may become the controller
        cluster.awaitFenced(other, true);
        assertThat(cluster.isFenced(third)).isFalse();

        cluster.heal();
        cluster.awaitFenced(other, false);
    }
}
