package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.Client;
import io.highwater.broker.net.NetworkFixture.Call;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class AnswerTurnsTest {
    private static final short VERSION = 5;

    private final AnswerTurns turns = new AnswerTurns();
    private final List<String> begun = new ArrayList<>();
    private final Map<String, AnswerTurns.Turn> open = new HashMap<>();

    @Test
    void aFloodHoldsUpNeitherAnotherClientNorANewerRequest() {
        IntStream.range(0, 100).forEach(i -> ask("flood", i));

        ask("other", 0);
        Objects.requireNonNull(open.get("flood-0")).end();

        assertThat(begun).containsExactly("flood-0", "flood-1", "other-0", "flood-99");
    }

    @Test
    void inAnyOrderTheLimitsHoldAndNoPlaceStaysFreeWhileSomebodyMayTakeIt() {
        Random random = new Random(1);
        for (int step = 0; step < 5_000; step++) {
            if (random.nextInt(40) >= open.size()) {
                ask("user" + random.nextInt(step % 1_000 < 500 ? 3 : 12), step);
            } else {
                String name = open.keySet().stream().sorted().toList().get(random.nextInt(open.size()));
                begun.remove(name);
                AnswerTurns.Turn turn = open.remove(name);
                turn.end();
                turn.end();
            }
            Map<String, Integer> wanted = new HashMap<>();
            open.keySet().forEach(name -> wanted.merge(name.split("-", 2)[0], 1, Integer::sum));
            int possible = wanted.values().stream()
                    .mapToInt(count -> Math.min(count, AnswerTurns.PER_CLIENT))
                    .sum();
            assertThat(begun).hasSize(Math.min(possible, AnswerTurns.TOTAL)).isSubsetOf(open.keySet());
        }
    }

    @Test
    void aRequestWaitsForItsTurnAndIsNotHandledIfItsClientLeaves() throws Exception {
        try (NetworkFixture network = new NetworkFixture()) {
            var self = new Client.Owner("ANONYMOUS", InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
            AnswerTurns.Turn first = network.turns.ask(self, () -> {});
            network.turns.ask(self, () -> {});
            WireClient staying = network.connect();
            staying.send(1, describing("stays"), VERSION);
            WireClient leaving = network.connect();
            leaving.send(1, describing("x".repeat(30_000)), VERSION);
            await().until(() -> network.costs.usedBytes() + network.nodeCosts.usedBytes() > 0);
            leaving.close();
            await().until(() -> network.costs.usedBytes() + network.nodeCosts.usedBytes() == 0);
            assertThat(network.calls).isEmpty();

            first.end();

            Call call = network.nextCall();
            assertThat(call.request().body()).isEqualTo(describing("stays"));
            // It is not answered, so its turn has to end by itself.
            network.connect().send(1, describing("later"), VERSION);
            assertThat(network.nextCall().request().body()).isEqualTo(describing("later"));
            call.promise().complete(new DescribeGroupsResponseData());
            assertThat(staying.receive(1, ApiKeys.DESCRIBE_GROUPS, VERSION)).isNotNull();
        }
    }

    @Test
    void aHandlerKeepsItsTurnWhenItsConnectionIsReset() throws Exception {
        try (NetworkFixture network = new NetworkFixture()) {
            EmbeddedChannel loop = new EmbeddedChannel();
            var connections = new EmbeddedConnections(network, new ClientTimeSlices(loop.eventLoop()));

            for (int id = 0; id < 10; id++) {
                EmbeddedChannel connection =
                        connections.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
                EmbeddedConnections.send(connection, id, describing("group"));
                loop.runScheduledPendingTasks();
                connection.runPendingTasks();
                connection.pipeline().fireExceptionCaught(new IOException("Connection reset"));
                connection.runPendingTasks();
            }

            assertThat(network.calls).hasSize(AnswerTurns.PER_CLIENT);
            connections.close();
        }
    }

    private static DescribeGroupsRequestData describing(String group) {
        return new DescribeGroupsRequestData().setGroups(List.of(group));
    }

    private void ask(String user, int number) {
        String name = user + "-" + number;
        open.put(name, turns.ask(new Client.Owner(user, InetAddress.getLoopbackAddress()), () -> begun.add(name)));
    }
}
