package io.highwater.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.observe.status.PartitionWaits;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.FollowerView;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Brokers 1 and 3 run, and broker 2 is fenced. */
class PartitionWaitsTest {
    private static final ConfigResource ORDERS = new ConfigResource(ConfigResource.Type.TOPIC, "orders");

    private final ImageBuilder image = new ImageBuilder()
            .broker(TestImages.broker(1, false))
            .broker(TestImages.broker(2, true))
            .broker(TestImages.broker(3, false));

    @ParameterizedTest
    @CsvSource({"false, That has no time limit", "true, only at its next check"})
    void anElectionNamesItsReplicaItsEndAndItsCommand(String allowsUnclean, String end) {
        image.config(ORDERS, Map.of("unclean.leader.election.enable", allowsUnclean));
        PartitionView offline = partition(-1, List.of(2, 3), List.of(2), List.of(), List.of());

        assertThat(waits(0).election(List.of(offline)).orElseThrow().text())
                .contains("in sync, on broker 2.", end, "To elect broker 3 now, and LOSE")
                .endsWith("--election-type unclean --topic orders --partition 0");
    }

    @Test
    void anElectionDoesNotWaitForARemovedReplica() {
        assertThat(waits(0).election(List.of(shrunkTo(2))).orElseThrow().text())
                .contains("in sync, on broker 2.")
                .doesNotContain("unclean");
        assertThat(waits(0).election(List.of(shrunkTo(3))).orElseThrow().text())
                .contains("still lists broker 1 as eligible", "broker 3, the last leader")
                .doesNotContain("LOSE");
    }

    /** The only replica has crashed, and the removed one on broker 1 is eligible. */
    private static PartitionView shrunkTo(int id) {
        List<Integer> none = List.of();
        return new PartitionView(
                "orders",
                Uuid.ONE_UUID,
                0,
                -1,
                0,
                0,
                List.of(id),
                none,
                List.of(1),
                List.of(id),
                none,
                none,
                List.of(Uuid.ZERO_UUID),
                false);
    }

    @ParameterizedTest
    @CsvSource({
        "-1, broker 3 has not been seen to fetch",
        "4, broker 3 has 6 more offsets to copy, throttled by follower.replication.throttled.rate to 1024 bytes",
        "10, kept out of the ISR until another of these brokers is in sync"
    })
    void aReassignmentNamesEachReplicaThatItWaitsFor(long copied, String reason) {
        image.config(ORDERS, Map.of("follower.replication.throttled.replicas", "0:3"));
        image.config(
                new ConfigResource(ConfigResource.Type.BROKER, "3"),
                Map.of("follower.replication.throttled.rate", "1024"));
        PartitionView moving = partition(1, List.of(3, 2, 1), List.of(1), List.of(3), List.of(1));

        assertThat(waits(copied).reassignment(List.of(moving)).orElseThrow().text())
                .contains("orders-0 to brokers 3 and 2 waits", reason, "broker 2 is fenced", "--cancel");
    }

    @Test
    void onlyAPreferredLeaderThatIsInSyncIsAwaited() {
        PartitionView behind = partition(3, List.of(1, 3), List.of(3), List.of(), List.of());
        PartitionView inSync = partition(3, List.of(1, 3), List.of(1, 3), List.of(), List.of());

        assertThat(waits(0).preferredLeader(List.of(behind))).isEmpty();
        assertThat(waits(0).election(List.of(behind, inSync))).isEmpty();
        assertThat(waits(0).reassignment(List.of(behind, inSync))).isEmpty();
        assertThat(waits(0).preferredLeader(List.of(inSync)).orElseThrow().text())
                .contains("Broker 3 leads orders-0", "--election-type preferred");
    }

    /** @param copied the log end offset of broker 3; that of its leader is 10 */
    private PartitionWaits waits(long copied) {
        var leader = new LeaderState(
                0, List.of(1), 2, List.of(new FollowerView(3, 0, copied, 0, 0)), false, 1, true, null, null, List.of());
        var state =
                new ReplicaState("orders", 0, 1, 0, 0, 10, 10, 10, -1, new ReplicaState.LogSize(0, 0, 1, 0), leader);
        return new PartitionWaits(image.build(), Map.of(new PartitionName("orders", 0), state));
    }

    private static PartitionView partition(
            int leader, List<Integer> replicas, List<Integer> inSync, List<Integer> adding, List<Integer> removing) {
        List<Uuid> directories = Collections.nCopies(replicas.size(), new Uuid(1, 1));
        return new PartitionView(
                "orders",
                Uuid.ONE_UUID,
                0,
                leader,
                0,
                0,
                replicas,
                inSync,
                List.of(),
                List.of(),
                adding,
                removing,
                directories,
                false);
    }
}
