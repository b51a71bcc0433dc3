package io.highwater.broker.limits.quota;

import static io.highwater.broker.limits.quota.ConnectionQuotaTest.produce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.QuotaMetrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.controlplane.quota.QuotaCallback;
import io.highwater.scheduling.Clock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CallbackLimitsTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final ClientRates rates = new ClientRates(new QuotaWindows(2, 1));
    private final AtomicInteger questions = new AtomicInteger();
    private volatile CompletableFuture<Double> bytesPerSecond = CompletableFuture.completedFuture(1_000.0);

    /** All users share one quota. */
    private final class OneTeam implements ClientQuotaCallback {
        @Override
        public Map<String, String> quotaMetricTags(ClientQuotaType type, KafkaPrincipal principal, String clientId) {
            return Map.of("team.name", "a", "quota", "b");
        }

        @Override
        public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
            if (type != ClientQuotaType.PRODUCE) {
                return Double.MAX_VALUE;
            }
            questions.incrementAndGet();
            return bytesPerSecond.join();
        }

        @Override
        public boolean quotaResetRequired(ClientQuotaType type) {
            return false;
        }

        @Override
        public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {}

        @Override
        public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {}

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    @BeforeEach
    void usePlugin() {
        rates.decideBy(new QuotaCallback(new OneTeam(), Map.of(), new org.apache.kafka.common.metrics.Metrics(), true));
    }

    @Test
    void noRequestWaitsForThePluginAndItsBytesCountLater() {
        bytesPerSecond = new CompletableFuture<>();
        ConnectionQuota connection = new ConnectionQuota(rates, Clock.SYSTEM);
        assertThat(produce(connection, "alice", 3_000, 0)).isZero();

        bytesPerSecond.complete(1_000.0);

        awaitWait(connection, 0, 2 * SECOND);
    }

    @Test
    void usersWithEqualTagsShareAQuota() {
        inDebt();
        ConnectionQuota other = new ConnectionQuota(rates, Clock.SYSTEM);

        produce(other, "bob", 1_000, 0);

        awaitWait(other, 0, 1_001 * SECOND);
        try (Metrics metrics = new Metrics(1, TestMetrics.USUAL)) {
            metrics.add(new QuotaMetrics(rates::used));
            assertThat(TestMetrics.scrape(metrics))
                    .contains("quota_=\"b\",team_name=\"a\",quota=\"producer_byte_rate\"} 1000\n");
        }
    }

    @Test
    void aFastProducerGetsANewLimitBeforeTheOldAnswerHasAged() {
        bytesPerSecond = CompletableFuture.completedFuture(1e12);
        ConnectionQuota connection = new ConnectionQuota(rates, Clock.SYSTEM);
        await().until(() ->
                produce(connection, "alice", 1, 0) == 0 && !rates.used().isEmpty());

        bytesPerSecond = CompletableFuture.completedFuture(1_000.0);

        await().until(() -> produce(connection, "alice", 20_000, 0) > 0);
    }

    @Test
    void aLiftedLimitEndsTheWait() {
        ConnectionQuota connection = inDebt();

        bytesPerSecond = CompletableFuture.completedFuture(Double.MAX_VALUE);

        awaitWait(connection, SECOND, 0);
    }

    @Test
    void aFailureOfThePluginKeepsTheLastLimit() {
        ConnectionQuota connection = inDebt();
        AtomicLong nowNanos = new AtomicLong();

        bytesPerSecond = CompletableFuture.failedFuture(new NoClassDefFoundError("a/B"));

        await().until(() -> {
            long waitNanos = connection.onAnswer(null, nowNanos.addAndGet(SECOND));
            assertThat(nowNanos.get() + waitNanos).isEqualTo(1_000 * SECOND);
            return questions.get() > 2;
        });
    }

    private ConnectionQuota inDebt() {
        ConnectionQuota connection = new ConnectionQuota(rates, Clock.SYSTEM);
        produce(connection, "alice", 1_001_000, 0);
        awaitWait(connection, 0, 1_000 * SECOND);
        return connection;
    }

    private static void awaitWait(ConnectionQuota connection, long nowNanos, long waitNanos) {
        await().untilAsserted(
                        () -> assertThat(connection.onAnswer(null, nowNanos)).isEqualTo(waitNanos));
    }
}
