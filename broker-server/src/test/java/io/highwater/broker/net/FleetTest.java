package io.highwater.broker.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.net.NetworkFixture.Call;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * For each pool, honest clients from one address want twice its size. None goes on before the pool has made others wait.
 * All finish, and no connection is lost.
 */
class FleetTest {
    private static final SocketSettings SOCKETS = new SocketSettings(
            100 << 20, 4 << 10, -1, 200, NetworkFixture.DAY_MS, NetworkFixture.DAY_MS, NetworkFixture.DAY_MS, true);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch full = new CountDownLatch(1);
    private NetworkFixture network = new NetworkFixture(SOCKETS);

    private interface Member {
        void run(WireClient client) throws Exception;
    }

    @AfterEach
    void close() throws Exception {
        threads.shutdownNow();
        network.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {100_000, 600_000, 3_000_000})
    void uploads(int sizeBytes) throws Exception {
        answerWhenFull(new ProduceResponseData());

        run(Pool.FRAMES, sizeBytes, client -> client.call(1, Messages.produce(new byte[sizeBytes]), Messages.PRODUCE));
    }

    /** The last are decoded by workers. */
    @ParameterizedTest
    @ValueSource(ints = {1_000, 5_000, 12_000})
    void wideRequests(int partitions) throws Exception {
        network.costs.setMaxBytes(12 << 20);
        answerWhenFull(new FetchResponseData());

        run(Pool.REQUESTS, partitions * 400L, client -> client.call(1, fetch(partitions), Messages.FETCH));
    }

    @Test
    void waitingFetchesAreAnsweredEarly() throws Exception {
        network.costs.setMaxBytes(12 << 20);
        int members = 8;
        var unused = threads.submit(() -> {
            List<Call> calls = new ArrayList<>();
            while (calls.size() < members) {
                Call call = network.nextCall();
                calls.add(call);
                call.request().memory().waits(8_000, () -> call.promise().tryComplete(new FetchResponseData()));
            }
            calls.forEach(call -> call.promise().tryComplete(new FetchResponseData()));
            return calls;
        });

        finish(start(members, client -> client.call(1, fetch(8_000), Messages.FETCH)));
    }

    @Test
    void largeDescriptions() throws Exception {
        var response = new DescribeGroupsResponseData()
                .setGroups(Collections.nCopies(3, new DescribedGroup().setGroupId("x".repeat(30_000))));
        answer(response);

        run(Pool.RESPONSES, 90_000, client -> {
            client.send(1, new DescribeGroupsRequestData(), 5);
            full.await();
            client.receive(1, ApiKeys.DESCRIBE_GROUPS, 5);
        });
    }

    @Test
    void largeResponsesToOtherRequests() throws Exception {
        answer(Messages.metadata(3));

        run(Pool.RESPONSES, 90_000, client -> {
            for (int id = 1; id <= 20; id++) {
                client.send(id, Messages.metadataRequest(), Messages.METADATA);
            }
            full.await();
            for (int id = 1; id <= 20; id++) {
                client.receive(id, ApiKeys.METADATA, Messages.METADATA);
            }
        });
    }

    @Test
    void connections() throws Exception {
        network.memory.pool(Pool.CONNECTIONS).setMaxBytes(10 * AcceptedConnection.PLAIN_BYTES);

        run(Pool.CONNECTIONS, AcceptedConnection.PLAIN_BYTES, client -> {
            client.call(1, new ApiVersionsRequestData(), 0);
            full.await();
            client.close();
        });
    }

    @Test
    void largeLogins() throws Exception {
        String password = "x".repeat(14 << 10);
        network.close();
        network = new NetworkFixture(
                SOCKETS,
                new TestSecurity(
                        SecurityProtocol.SASL_PLAINTEXT,
                        "sasl.enabled.mechanisms",
                        "PLAIN",
                        "listener.name.plaintext.plain.sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=\"" + password
                                + "\";"));
        network.memory.pool(Pool.LOGINS).setMaxBytes(400 << 10);

        run(Pool.LOGINS, 40 << 10, client -> {
            client.call(1, new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
            var login = new SaslAuthenticateRequestData().setAuthBytes(("\0alice\0" + password).getBytes(UTF_8));
            assertThat(((SaslAuthenticateResponseData) client.call(2, login, 2)).errorCode())
                    .isZero();
            full.await();
            client.close();
        });
    }

    @Test
    void heartbeatsAndOrdinaryWritesDoNotWaitBehindTheLargeRequestsOfTheirFleet() throws Exception {
        network.frames.setMaxBytes(32 << 20);
        List<MemoryPool.Holding> large = new ArrayList<>();
        for (MemoryPool pool : List.of(network.frames, network.costs)) {
            for (int i = 0; i < 2; i++) {
                large.add(pool.open(SizeClass.lineOf(NetworkFixture.OWNER, pool.maxBytes())));
                large.get(large.size() - 1).takeOrWait(pool.maxBytes(), () -> {});
            }
        }
        WireClient client = network.connect();

        client.send(1, new HeartbeatRequestData(), 4);
        network.nextCall().promise().complete(new HeartbeatResponseData());
        client.send(2, Messages.produce(new byte[1_000_000]), Messages.PRODUCE);
        network.nextCall().promise().complete(new ProduceResponseData());

        client.receive(1, ApiKeys.HEARTBEAT, 4);
        client.receive(2, ApiKeys.PRODUCE, Messages.PRODUCE);
        large.forEach(MemoryPool.Holding::releaseAll);
    }

    private void run(Pool row, long bytesOfEach, Member member) throws Exception {
        MemoryPool pool = network.memory.pool(row);
        List<Future<?>> fleet = start((int) Math.max(3, 2 * pool.maxBytes() / bytesOfEach + 1), member);

        await().until(() -> network.memory.shortages().toString().contains("pool " + row.label()));
        full.countDown();

        finish(fleet);
    }

    private List<Future<?>> start(int size, Member member) throws Exception {
        List<Future<?>> fleet = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            WireClient client = network.connectWithSmallBuffer();
            fleet.add(threads.submit(() -> {
                member.run(client);
                return client;
            }));
        }
        return fleet;
    }

    private void finish(List<Future<?>> fleet) throws Exception {
        for (Future<?> member : fleet) {
            member.get(1, TimeUnit.MINUTES);
        }
        assertThat(network.log.lines()).isEmpty();
    }

    private void answerWhenFull(ApiMessage response) {
        threads.execute(() -> {
            try {
                full.await();
                answer(response);
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void answer(ApiMessage response) {
        var unused = threads.submit(() -> {
            while (true) {
                network.nextCall().promise().complete(response);
            }
        });
    }

    private static FetchRequestData fetch(int partitions) {
        var fetch = new FetchRequestData();
        fetch.topics()
                .add(new FetchRequestData.FetchTopic()
                        .setPartitions(Collections.nCopies(partitions, new FetchRequestData.FetchPartition())));
        return fetch;
    }
}
