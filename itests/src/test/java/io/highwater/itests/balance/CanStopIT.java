package io.highwater.itests.balance;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.Fault;
import io.highwater.testkit.HighwaterTestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After each yes of {@code can-stop}, the node stops and all partitions are written. Node 1 is only asked. */
@Tag("long")
@Tag("gate")
class CanStopIT {
    private static final List<List<Integer>> REPLICAS = List.of(List.of(2, 3, 4), List.of(3, 4, 2), List.of(4, 2, 3));

    /** Less than the 30 s after which a follower that does not fetch leaves the ISR. */
    private static final Map<String, String> IMPATIENT =
            Map.of("delivery.timeout.ms", "20000", "request.timeout.ms", "5000");

    /** @param mayStop at least these. With a broken link, it depends on which replicas have left their ISRs yet */
    private record Trouble(String name, Consumer<HighwaterTestCluster> begin, List<Integer> mayStop) {}

    private static final List<Trouble> TROUBLES = List.of(
            new Trouble(
                    "a broken link",
                    cluster -> cluster.broker(3).requests("FETCH").fromBroker(4).disconnect(),
                    List.of()),
            new Trouble("a hung disk", cluster -> cluster.broker(3).hangDisk(), List.of(3)),
            new Trouble("a dead broker", cluster -> cluster.broker(3).kill(), List.of(3)));

    @Test
    void writesGoOnAfterEachYes() {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .config("broker.heartbeat.interval.ms", "500")
                .start()) {
            REPLICAS.forEach(each -> cluster.addBroker());
            cluster.createTopic("orders", REPLICAS, Map.of("min.insync.replicas", "2"));
            recover(cluster);
            stopAndWrite(cluster, 2);

            for (Trouble trouble : TROUBLES) {
                List<Integer> stopped = new ArrayList<>();
                boolean isOn = false;
                for (int node : List.of(2, 4, 3)) {
                    if (!isOn) {
                        trouble.begin.accept(cluster);
                        await(trouble.name).atMost(Duration.ofSeconds(20)).until(() -> !canStop(cluster, 2));
                    }
                    isOn = !canStop(cluster, node);
                    if (!isOn) {
                        stopped.add(node);
                        stopAndWrite(cluster, node);
                    }
                }
                assertThat(stopped).as(trouble.name).containsAll(trouble.mayStop);
                if (isOn) {
                    recover(cluster);
                }
            }
        }
    }

    /** As a broker does that begins to turn clients away. The first request only chooses the broker. */
    @Test
    void theQuestionIsAskedAgainIfTheChosenBrokerClosesTheConnection() {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder().start()) {
            Fault closed = cluster.requests("DESCRIBE_CONFIGS").nth(2).disconnect();

            assertThat(canStop(cluster, 1)).as("the only controller can stop").isFalse();
            assertThat(closed.hits()).isOne();
        }
    }

    private static void stopAndWrite(HighwaterTestCluster cluster, int node) {
        cluster.broker(node).stop();
        Clients.write(
                cluster.broker(1).address(),
                IntStream.range(0, REPLICAS.size())
                        .mapToObj(index -> new ProducerRecord<>("orders", index, "key", "value"))
                        .toList(),
                IMPATIENT);
        recover(cluster);
    }

    private static void recover(HighwaterTestCluster cluster) {
        cluster.endFaults();
        cluster.startAll();
        IntStream.range(0, REPLICAS.size()).forEach(index -> cluster.await("orders", index, fullyReplicated()));
        await().atMost(Duration.ofSeconds(30))
                .until(() -> REPLICAS.get(0).stream().allMatch(node -> canStop(cluster, node)));
    }

    private static boolean canStop(HighwaterTestCluster cluster, int node) {
        CommandRun run = CommandRun.of(
                "can-stop", "" + node, "--bootstrap-server", cluster.broker(1).address());
        assertThat(run.exitCode()).as(run.err()).isIn(0, 3);
        return run.exitCode() == 0;
    }
}
