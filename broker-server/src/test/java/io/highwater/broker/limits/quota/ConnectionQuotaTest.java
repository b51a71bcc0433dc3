package io.highwater.broker.limits.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.controlplane.Quotas;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.quota.ClientQuotas;
import io.highwater.controlplane.quota.QuotaKind;
import io.highwater.controlplane.quota.QuotaOwner;
import io.highwater.scheduling.Clock;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionQuotaTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final ClientRates rates = new ClientRates(new QuotaWindows(2, 1));
    private final ConnectionQuota first = new ConnectionQuota(rates, Clock.SYSTEM);
    private final ConnectionQuota second = new ConnectionQuota(rates, Clock.SYSTEM);

    /** Alice may send 1,000 bytes per second, receive 4,000, and use a tenth of a thread. */
    @BeforeEach
    void limitAlice() {
        rates.follow(quotas(
                Map.of("producer_byte_rate", 1_000.0, "consumer_byte_rate", 4_000.0, "request_percentage", 10.0)));
    }

    private static ClientQuotas quotas(Map<String, Double> ofAlice) {
        return Quotas.of(Map.of(new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "alice")), ofAlice));
    }

    @Test
    void withoutQuotasNothingIsCounted() {
        rates.follow(ClientQuotas.NONE);

        assertThat(produce(first, "alice", 1_000_000, 0)).isEqualTo(-1);

        assertThat(rates.used()).isEmpty();
    }

    @Test
    void anIdleConnectionKeepsNoQuotasThatWereReplaced() {
        WeakReference<ClientQuotas> old = new WeakReference<>(followed(Map.of("producer_byte_rate", 1_000.0)));
        produce(first, "alice", 1, 0);

        var unused = followed(Map.of("producer_byte_rate", 2_000.0));

        await().untilAsserted(() -> {
            System.gc();
            assertThat(old.get()).isNull();
        });
    }

    private ClientQuotas followed(Map<String, Double> ofAlice) {
        ClientQuotas quotas = quotas(ofAlice);
        rates.follow(quotas);
        return quotas;
    }

    @Test
    void connectionsOfOneUserShareItsQuota() {
        assertThat(produce(first, "alice", 1_000, 0)).isZero();

        assertThat(produce(first, "alice", 1_000, 0)).isEqualTo(SECOND);
        assertThat(produce(second, "alice", 1_000, 0)).isEqualTo(2 * SECOND);

        assertThat(rates.used()).singleElement().satisfies(used -> {
            assertThat(used.kind()).isEqualTo(QuotaKind.PRODUCE);
            assertThat(used.owner()).isEqualTo(new QuotaOwner("alice", ""));
            assertThat(used.used()).isEqualTo(3_000);
            assertThat(used.waits()).isEqualTo(2);
        });
    }

    @ParameterizedTest(name = "{0} windows of {1} s")
    @CsvSource({"11, 1, 10000", "4, 5, 15000", "1, 2, 2000"})
    void burstsWithinTheWindowsAreNotHeldBack(int count, int sizeSeconds, int burstBytes) {
        ClientRates windowed = new ClientRates(new QuotaWindows(count, sizeSeconds));
        windowed.follow(quotas(Map.of("producer_byte_rate", 1_000.0)));
        ConnectionQuota connection = new ConnectionQuota(windowed, Clock.SYSTEM);
        long laterNanos = SECOND * count * sizeSeconds;

        assertThat(produce(connection, "alice", burstBytes, 0)).isZero();
        assertThat(produce(connection, "alice", burstBytes, laterNanos)).isZero();
        assertThat(produce(connection, "alice", 1_000, laterNanos)).isEqualTo(SECOND);
    }

    @Test
    void otherUsersAreNotHeldBack() {
        assertThat(produce(first, "bob", 1_000_000, 0)).isZero();
    }

    @Test
    void aConnectionHasTheQuotaOfWhoeverHasLoggedIn() {
        assertThat(produce(first, "ANONYMOUS", 1_000_000, 0)).isZero();

        assertThat(produce(first, "alice", 2_000, 0)).isEqualTo(SECOND);
    }

    @Test
    void theResponseSaysHowLongToWait() {
        ProduceRequestData request = new ProduceRequestData();
        first.onRequest(request("alice", ApiKeys.PRODUCE, true), request, "app", 2_000, 0);
        ProduceResponseData response = new ProduceResponseData();

        assertThat(first.onAnswer(response, SECOND / 4)).isEqualTo(SECOND * 3 / 4);

        assertThat(response.throttleTimeMs()).isEqualTo(751);
    }

    @Test
    void aFetchIsMadeSmallAndItsRecordsCount() {
        FetchRequestData request = new FetchRequestData().setMaxBytes(50 << 20);
        first.onRequest(request("alice", ApiKeys.FETCH, true), request, "app", 100, 0);

        assertThat(request.maxBytes()).isEqualTo(2_000);
        assertThat(first.onAnswer(fetched(8_000), 0)).isEqualTo(SECOND);
    }

    @Test
    void aNewQuotaEndsTheWaitForTheOldOne() {
        assertThat(produce(first, "alice", 1_001_000, 0)).isEqualTo(1_000 * SECOND);

        rates.follow(quotas(Map.of("producer_byte_rate", 1_000_000.0)));

        assertThat(first.onAnswer(new ProduceResponseData(), 0)).isZero();
    }

    @Test
    void timeOnTheEventLoopCountsAndTheWaitIsShort() {
        MetadataRequestData request = new MetadataRequestData();
        first.onRequest(request("alice", ApiKeys.METADATA, true), request, "app", 100, 0);

        first.onHandled(SECOND, SECOND);

        assertThat(first.onAnswer(new MetadataResponseData(), SECOND)).isEqualTo(SECOND);
    }

    @Test
    void theWaitThatTheControllerWantsHolds() {
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        first.onRequest(request("alice", ApiKeys.CREATE_TOPICS, true), request, "app", 100, 0);

        assertThat(first.onAnswer(new CreateTopicsResponseData().setThrottleTimeMs(3_000), 0))
                .isEqualTo(3 * SECOND);
    }

    @Test
    void longClientIdsDoNotFillTheMemory() {
        rates.follow(Quotas.of(Map.of(
                new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.CLIENT_ID, null)),
                Map.of("producer_byte_rate", 1_000.0))));
        ProduceRequestData request = new ProduceRequestData();

        for (int i = 0; i < 200; i++) {
            first.onRequest(request("bob", ApiKeys.PRODUCE, true), request, i + "x".repeat(32_000), 100, 0);
            first.onAnswer(new ProduceResponseData(), 0);
        }

        await().until(() -> rates.used().size() < 100);
    }

    @Test
    void aFollowerHasNoQuota() {
        FetchRequestData request = follower();
        first.onRequest(request("alice", ApiKeys.FETCH, true), request, "app", 100, 0);

        assertThat(request.maxBytes()).isEqualTo(50 << 20);
        assertThat(first.onAnswer(fetched(1_000_000), 0)).isEqualTo(-1);
    }

    @Test
    void whoOnlyPretendsToBeAFollowerHasItsQuota() {
        FetchRequestData request = follower();
        first.onRequest(request("alice", ApiKeys.FETCH, false), request, "app", 100, 0);

        assertThat(first.onAnswer(fetched(8_000), 0)).isEqualTo(SECOND);
    }

    @Test
    void aFollowerHasAQuotaAfterALoginWithoutTheRightsOfABroker() {
        first.onRequest(request("alice", ApiKeys.FETCH, true), follower(), "app", 100, 0);

        first.onRequest(request("alice", ApiKeys.FETCH, false), follower(), "app", 100, 0);

        assertThat(first.onAnswer(fetched(1_000_000), 0)).isPositive();
    }

    private static FetchRequestData follower() {
        return new FetchRequestData()
                .setMaxBytes(50 << 20)
                .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(2));
    }

    static long produce(ConnectionQuota connection, String user, int bytes, long nowNanos) {
        ProduceRequestData request = new ProduceRequestData();
        connection.onRequest(request(user, ApiKeys.PRODUCE, true), request, "app", bytes, nowNanos);
        return connection.onAnswer(new ProduceResponseData(), nowNanos);
    }

    private static ApiMessage fetched(int bytes) {
        return new FetchResponseData()
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setPartitions(List.of(new FetchResponseData.PartitionData()
                                .setRecords(MemoryRecords.readableRecords(ByteBuffer.allocate(bytes)))))));
    }

    private static ClientRequest request(String user, ApiKeys api, boolean mayDoEverything) {
        Caller caller = new Caller(
                new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
                InetAddress.getLoopbackAddress(),
                "PLAINTEXT",
                SecurityProtocol.PLAINTEXT);
        Authorizer authorizer = new Authorizer() {
            @Override
            public boolean allowsEverything(Caller client) {
                return mayDoEverything;
            }

            @Override
            public boolean allows(ClientRequest request, Access access, boolean isAudited) {
                return mayDoEverything;
            }

            @Override
            public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
                return mayDoEverything;
            }
        };
        return new ClientRequest() {
            @Override
            public ApiKeys api() {
                return api;
            }

            @Override
            public short version() {
                return api.latestVersion();
            }

            @Override
            public Caller caller() {
                return caller;
            }

            @Override
            public Authorizer authorizer() {
                return authorizer;
            }
        };
    }
}
