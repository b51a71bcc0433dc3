package io.highwater.replication.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.health.FencingEffect.ConnectTo;
import io.highwater.replication.health.FencingEffect.Dismiss;
import io.highwater.replication.health.FencingEffect.Fence;
import io.highwater.replication.health.FencingEffect.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates brokers that die, lose connections, send late heartbeats and register again, while the active controller
 * changes and connection attempts take time. Only dead brokers may be fenced, and each must be found soon.
 */
class FailureDetectorSimulationTest {
    private static final int BROKERS = 12;
    private static final long STEP_MS = 50;
    private static final int STEPS = 12_000;

    /** Allows for a check that fails, and for eight at a time. */
    private static final long FOUND_WITHIN_MS = 3_000;

    private static final FencingSettings SETTINGS = new FencingSettings(0, 200, 2_000, 9_000);

    private final FailureDetector detector = new FailureDetector(SETTINGS);
    private final List<SimulatedBroker> brokers = new ArrayList<>();
    private final List<Attempt> attempts = new ArrayList<>();
    private long nowMs = 1_000;
    private long activeSinceMs = -1;
    private long lastEpoch;
    private int found;

    private static final class SimulatedBroker {
        final int id;
        long epoch;
        boolean alive = true;
        boolean unfenced = true;
        boolean connectedBefore;
        long diedMs;
        long nextHeartbeatMs;
        int connection;
        boolean isConnected;
        boolean hadConnection;

        SimulatedBroker(int id) {
            this.id = id;
        }
    }

    private record Attempt(ConnectTo connectTo, Outcome outcome, long atMs) {}

    static LongStream seeds() {
        Long seed = Long.getLong("seed");
        return seed == null ? LongStream.rangeClosed(1, 20) : LongStream.of(seed);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void onlyDeadBrokersAreFencedAndAllOfThemSoon(long seed) {
        Random random = new Random(seed);
        for (int id = 1; id <= BROKERS; id++) {
            SimulatedBroker broker = new SimulatedBroker(id);
            broker.epoch = ++lastEpoch;
            brokers.add(broker);
        }
        for (int step = 0; step < STEPS; step++) {
            nowMs += STEP_MS;
            causeEvents(random);
            sendHeartbeats();
            finishAttempts();
            perform(detector.onCheck(activeSinceMs >= 0, unfenced(), id -> true, nowMs), random);
            checkThatDeadBrokersAreFound();
        }
        assertThat(found).as("brokers found dead").isGreaterThan(2);
    }

    private void causeEvents(Random random) {
        if (random.nextInt(2_000) == 0) {
            activeSinceMs = activeSinceMs < 0 ? nowMs : -1;
            // The detector hears of the change only with a check. Until then, the controller refuses its fencings.
            perform(detector.onCheck(activeSinceMs >= 0, unfenced(), id -> true, nowMs), random);
        }
        SimulatedBroker broker = brokers.get(random.nextInt(BROKERS));
        int dice = random.nextInt(400);
        if (dice == 0 && broker.alive) {
            broker.alive = false;
            broker.diedMs = nowMs;
            broker.hadConnection = broker.isConnected;
            closeConnection(broker);
        } else if (dice < 4 && broker.alive) {
            closeConnection(broker);
        } else if (dice < 8 && broker.alive) {
            broker.nextHeartbeatMs += random.nextInt(5_000);
        } else if (dice < 10 && !broker.alive && !broker.unfenced) {
            broker.alive = true;
            broker.unfenced = true;
            broker.connectedBefore = false;
            broker.epoch = ++lastEpoch;
            broker.nextHeartbeatMs = nowMs;
        }
    }

    private void closeConnection(SimulatedBroker broker) {
        broker.isConnected = false;
        detector.onConnectionEnded(broker.id, broker.id + "-" + broker.connection++, nowMs);
    }

    private void sendHeartbeats() {
        for (SimulatedBroker broker : brokers) {
            if (broker.alive && nowMs >= broker.nextHeartbeatMs) {
                broker.nextHeartbeatMs = nowMs + SETTINGS.heartbeatIntervalMs();
                broker.isConnected = true;
                detector.onHeartbeat(broker.id, broker.epoch, broker.id + "-" + broker.connection, nowMs)
                        .forEach(effect -> assertThat(effect).isInstanceOf(Dismiss.class));
            }
        }
    }

    /** The result of an attempt is determined at its start and reported later. */
    private void finishAttempts() {
        for (Attempt attempt : List.copyOf(attempts)) {
            if (nowMs >= attempt.atMs()) {
                attempts.remove(attempt);
                perform(detector.onConnectResult(attempt.connectTo(), attempt.outcome(), nowMs), null);
            }
        }
    }

    private void perform(List<FencingEffect> effects, @Nullable Random random) {
        for (FencingEffect effect : effects) {
            if (effect instanceof ConnectTo connectTo && random != null) {
                SimulatedBroker broker = brokers.get(connectTo.brokerId() - 1);
                Outcome outcome =
                        random.nextInt(50) == 0 ? Outcome.UNCLEAR : broker.alive ? Outcome.CONNECTED : Outcome.REFUSED;
                broker.connectedBefore |= outcome == Outcome.CONNECTED && connectTo.brokerEpoch() == broker.epoch;
                attempts.add(new Attempt(connectTo, outcome, nowMs + random.nextInt(120)));
                assertThat(attempts).hasSizeLessThanOrEqualTo(FailureDetector.MAX_ATTEMPTS_AT_ONCE);
            } else if (effect instanceof Fence fence) {
                fenced(fence);
            }
        }
    }

    private void fenced(Fence fence) {
        SimulatedBroker broker = brokers.get(fence.brokerId() - 1);
        assertThat(activeSinceMs).as("the active controller").isNotNegative();
        assertThat(fence.brokerEpoch()).isEqualTo(broker.epoch);
        if (fence.cause() == SuspicionCause.FROZEN && broker.alive) {
            assertThat(fence.causeAgeMs()).isGreaterThan(HeartbeatGaps.MIN_SILENCE_MS);
            return; // its next heartbeat unfences it
        }
        assertThat(broker.alive).as("broker %d lives", broker.id).isFalse();
        assertThat(nowMs - broker.diedMs).isGreaterThanOrEqualTo(SETTINGS.graceMs());
        broker.unfenced = false;
        found++;
    }

    /** A new controller checks each broker once. If that is unclear, silence or the session timeout decide. */
    private void checkThatDeadBrokersAreFound() {
        for (SimulatedBroker broker : brokers) {
            if (!broker.alive && broker.unfenced && activeSinceMs >= 0) {
                long knownMs = Math.max(broker.diedMs, activeSinceMs);
                if (broker.connectedBefore
                        && broker.diedMs > activeSinceMs + SETTINGS.heartbeatIntervalMs()
                        && broker.hadConnection) {
                    assertThat(nowMs - knownMs)
                            .as("broker %d is dead", broker.id)
                            .isLessThan(FOUND_WITHIN_MS);
                }
                broker.unfenced = nowMs - knownMs <= SETTINGS.sessionTimeoutMs();
            }
        }
    }

    private Map<Integer, Long> unfenced() {
        Map<Integer, Long> unfenced = new HashMap<>();
        brokers.stream().filter(one -> one.unfenced).forEach(one -> unfenced.put(one.id, one.epoch));
        return unfenced;
    }
}
