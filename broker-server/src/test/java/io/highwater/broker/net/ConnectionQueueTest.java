package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.net.ConnectionLimits.Limits;
import io.highwater.broker.net.ConnectionLimits.OfListener;
import io.highwater.broker.time.ManualClock;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectionQueueTest {
    private static final int ANY = Integer.MAX_VALUE;

    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private final ManualClock clock = new ManualClock();
    private final MemoryPool memory = new MemoryBudget(1L << 30, clock, tick -> {}).pool(Pool.CONNECTIONS);

    @AfterEach
    void stop() {
        loop.shutdownNow();
    }

    private final class TestConnection implements ConnectionQueue.QueuedConnection {
        private final long lastUsedNanos;
        private volatile boolean isAdmitted;
        private volatile boolean isEvicted;
        private volatile MemoryPool.Holding held = memory.open(this);
        private boolean wasUsed = true;
        private volatile boolean isWaiting;

        TestConnection(long lastUsedNanos) {
            this.lastUsedNanos = lastUsedNanos;
        }

        @Override
        public void takeMemory(MemoryPool.Holding holding) {
            holding.add(AcceptedConnection.PLAIN_BYTES);
            held = holding;
        }

        @Override
        public void admit() {
            isAdmitted = true;
        }

        boolean isAdmitted() {
            return isAdmitted;
        }

        @Override
        public long lastUsedNanos() {
            return lastUsedNanos;
        }

        @Override
        public boolean isWaiting() {
            return isWaiting;
        }

        @Override
        public ConnectionCapacity.Source source() {
            return new ConnectionCapacity.Source(InetAddress.getLoopbackAddress(), wasUsed);
        }

        @Override
        public void evict(String reason) {
            isEvicted = true;
            held.releaseAll();
        }

        @Override
        public ScheduledExecutorService loop() {
            return loop;
        }
    }

    @Test
    void aConnectionAboveTheLimitWaitsUntilAnotherCloses() {
        ConnectionQueue.ListenerQueue listener = queue(1, ANY, Map.of()).add("CLIENTS", () -> {});
        TestConnection first = accept(listener);
        TestConnection second = accept(listener);

        assertThat(first.isAdmitted()).isTrue();
        assertThat(second.isAdmitted()).isFalse();
        assertThat(listener.accepting()).isFalse();

        listener.closed(first);

        assertThat(second.isAdmitted()).isTrue();
        assertThat(listener.accepting()).isTrue();
    }

    @Test
    void aConnectionThatClosesWhileItWaitsIsNotCounted() {
        ConnectionQueue queue = queue(1, ANY, Map.of());
        ConnectionQueue.ListenerQueue listener = queue.add("CLIENTS", () -> {});
        TestConnection first = accept(listener);
        listener.closed(accept(listener));

        assertThat(listener.accepting()).isTrue();
        assertThat(queue.open()).isEqualTo(1);
        listener.closed(first);
        listener.closed(first);
        assertThat(queue.open()).isZero();
    }

    @Test
    void connectionsToTheControllerTakeNoRoomFromClients() {
        ConnectionQueue queue = queue(1, ANY, Map.of("CONTROLLER", new OfListener(ANY, ANY, true, true)));
        ConnectionQueue.ListenerQueue controller = queue.add("CONTROLLER", () -> {});
        ConnectionQueue.ListenerQueue clients = queue.add("CLIENTS", () -> {});
        accept(controller);

        TestConnection client = accept(clients);
        accept(controller);

        assertThat(client.isAdmitted()).isTrue();
        assertThat(client.isEvicted).isFalse();
        assertThat(accept(clients).isAdmitted()).isFalse();
    }

    @Test
    void aListenerHasItsOwnLimit() {
        ConnectionQueue queue = queue(ANY, ANY, Map.of("SMALL", new OfListener(1, ANY, false)));
        ConnectionQueue.ListenerQueue small = queue.add("SMALL", () -> {});
        ConnectionQueue.ListenerQueue other = queue.add("OTHER", () -> {});
        TestConnection first = accept(small);

        assertThat(first.isAdmitted()).isTrue();
        assertThat(accept(small).isAdmitted()).isFalse();
        assertThat(accept(other).isAdmitted()).isTrue();
    }

    @Test
    void aBrokerGetsThePlaceOfTheClientThatHasBeenIdleLongest() {
        ConnectionQueue queue = queue(2, ANY, Map.of("BROKERS", new OfListener(ANY, ANY, true)));
        ConnectionQueue.ListenerQueue clients = queue.add("CLIENTS", () -> {});
        ConnectionQueue.ListenerQueue brokers = queue.add("BROKERS", () -> {});
        TestConnection busy = new TestConnection(clock.nanos());
        TestConnection idle = new TestConnection(clock.nanos() - TimeUnit.MINUTES.toNanos(1));
        clients.accepted(idle);
        clients.accepted(busy);

        assertThat(accept(brokers).isAdmitted()).isTrue();

        assertThat(idle.isEvicted).isTrue();
        assertThat(busy.isEvicted).isFalse();
        assertThat(queue.open()).isEqualTo(2);
    }

    @Test
    void connectionsAboveTheRateAreAdmittedLater() {
        ConnectionQueue queue = queue(ANY, 10, Map.of());
        ConnectionQueue.ListenerQueue listener = queue.add("CLIENTS", () -> {});
        for (int i = 0; i < 13; i++) {
            TestConnection unused = accept(listener);
        }
        assertThat(queue.open()).isEqualTo(10);

        clock.advance(250);
        await().until(() -> queue.open() == 12);

        clock.advance(100);
        await().until(() -> queue.open() == 13);
    }

    @Test
    void aboveTheCapacityTheOldestLeakedConnectionIsClosed() {
        ConnectionQueue queue = queue(ANY, ANY, Map.of());
        ConnectionQueue.ListenerQueue listener = queue.add("CLIENTS", () -> {});
        List<TestConnection> oldestFirst =
                LongStream.range(0, 5).mapToObj(TestConnection::new).toList();
        oldestFirst.subList(1, 5).forEach(leaked -> leaked.wasUsed = false);
        oldestFirst.forEach(listener::accepted);

        queue.keepWithin(5);
        queue.keepWithin(4);

        assertThat(oldestFirst).filteredOn(each -> each.isEvicted).containsExactly(oldestFirst.get(1));
        assertThat(queue.open()).isEqualTo(4);
    }

    @Test
    void aboveTheCapacityAnIdleBrokerIsSpared() {
        ConnectionQueue queue = queue(ANY, ANY, Map.of("BROKERS", new OfListener(ANY, ANY, true)));
        TestConnection broker = new TestConnection(0);
        queue.add("BROKERS", () -> {}).accepted(broker);
        LongStream.of(1, 2).mapToObj(TestConnection::new).forEach(queue.add("CLIENTS", () -> {})::accepted);

        queue.keepWithin(2);

        assertThat(broker.isEvicted).isFalse();
        assertThat(queue.open()).isEqualTo(2);
    }

    @Test
    void theControllerIsSparedWhenClientsUseTheListenerOfBrokers() {
        ConnectionQueue queue = queue(
                ANY,
                ANY,
                Map.of("BROKERS", new OfListener(ANY, ANY, true), "CONTROLLER", new OfListener(ANY, ANY, true, true)));
        TestConnection voter = new TestConnection(0);
        queue.add("CONTROLLER", () -> {}).accepted(voter);
        LongStream.of(1, 2).mapToObj(TestConnection::new).forEach(queue.add("BROKERS", () -> {})::accepted);

        queue.keepWithin(2);

        assertThat(voter.isEvicted).isFalse();
        assertThat(queue.open()).isEqualTo(2);
    }

    @Test
    void withoutMemoryAClientWaitsUntilAnotherIsIdleAndABrokerDoesNot() {
        memory.setMaxBytes(8 * AcceptedConnection.PLAIN_BYTES);
        ConnectionQueue queue = queue(ANY, ANY, Map.of("BROKERS", new OfListener(ANY, ANY, true)));
        ConnectionQueue.ListenerQueue clients = queue.add("CLIENTS", () -> {});
        TestConnection joining = accept(clients);
        joining.isWaiting = true;
        clock.advance(1);
        TestConnection oldest = accept(clients);
        clock.advance(3_000);
        List<TestConnection> others =
                Stream.generate(() -> accept(clients)).limit(6).toList();

        TestConnection late = accept(clients);
        assertThat(late.isAdmitted()).isFalse();
        assertThat(accept(queue.add("BROKERS", () -> {})).isAdmitted()).isTrue();
        clock.advance(2_000);

        await().until(late::isAdmitted);
        assertThat(oldest.isEvicted).isTrue();
        assertThat(joining.isEvicted).isFalse();
        assertThat(others).noneMatch(each -> each.isEvicted);
    }

    @Test
    void theCapacityLeavesFilesForSegments() {
        assertThat(ConnectionCapacity.of(20_000, 6_666)).isEqualTo(11_334);
        assertThat(ConnectionCapacity.of(256, 85)).isEqualTo(32);
        assertThat(ConnectionCapacity.maxSockets(11_334, 8_000 * AcceptedConnection.PLAIN_BYTES))
                .isEqualTo(10_000);
        assertThat(ConnectionCapacity.maxSockets(11_334, 256 << 20)).isEqualTo(11_334);
    }

    @Test
    void aHigherLimitHoldsAtOnce() {
        ConnectionQueue queue = queue(1, ANY, Map.of());
        ConnectionQueue.ListenerQueue listener = queue.add("CLIENTS", () -> {});
        TestConnection unused = accept(listener);
        TestConnection second = accept(listener);

        queue.update(limits(2, ANY, Map.of()));

        assertThat(second.isAdmitted()).isTrue();
    }

    private TestConnection accept(ConnectionQueue.ListenerQueue listener) {
        TestConnection connection = new TestConnection(clock.nanos());
        listener.accepted(connection);
        return connection;
    }

    private ConnectionQueue queue(int max, int perSecond, Map<String, OfListener> listeners) {
        return new ConnectionQueue(limits(max, perSecond, listeners), memory, clock);
    }

    private static Limits limits(int max, int perSecond, Map<String, OfListener> listeners) {
        return new Limits(max, perSecond, 1, listeners, ANY, Map.of());
    }
}
