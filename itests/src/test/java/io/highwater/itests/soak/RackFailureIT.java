package io.highwater.itests.soak;

import static io.highwater.itests.soak.RackCluster.RACKS;
import static io.highwater.itests.soak.RackCluster.rackOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Twelve brokers in three racks, with separate controllers and the default timeouts, under a {@link Load} with acks=all
 * and {@link Transfers}. The rack of the active controller is killed; then the rack of the next one is cut off from the
 * other racks, but not from clients; then the rack of the next one loses power. At last all nodes restart in turn, each
 * as soon as {@code can-stop} allows it.
 *
 * <p>During each fault, every partition acknowledges new records, and every transactional id commits. No record is lost,
 * duplicated or reordered, each committed transaction is whole, and no aborted one is read.
 *
 * <p>It needs root, for the disks of {@link PowerDisks}. {@code -Dhighwater.racks.brokers=30} sets the number of brokers.
 */
@Tag("long")
@Tag("soak")
class RackFailureIT {
    private static final int BROKERS = Integer.getInteger("highwater.racks.brokers", 12);
    private static final String TOPIC = "racks";
    private static final int PARTITIONS = 2 * BROKERS;
    private static final int RATE = 100;
    private static final Duration TRANSFER_TIME = Duration.ofMillis(200);

    /** Any process can make the system write back all disks just before a cut, which then takes nothing. */
    private static final int MAX_POWER_CUTS = 3;

    /** The exit code of {@code can-stop} for "not now". */
    private static final int NOT_NOW = 3;

    private static final String SETTINGS = """
        min.insync.replicas=2
        offsets.topic.num.partitions=%1$d
        transaction.state.log.num.partitions=%1$d
        log.cleaner.dedupe.buffer.size=2000000
        """.formatted(BROKERS);

    private final long startNanos = System.nanoTime();
    private RackCluster cluster;
    private Load load;
    private Transfers transfers;

    @Test
    void writesGoOnAndNoRecordIsLostWhileRacksFailAndAllNodesRestart(@TempDir Path directory) throws Exception {
        assertThat(BROKERS).as("highwater.racks.brokers").isGreaterThanOrEqualTo(RACKS);
        try (PowerDisks disks = new PowerDisks(directory, RACKS + BROKERS);
                RackCluster started = new RackCluster(directory, BROKERS, SETTINGS);
                Admin admin = adminOf(started.brokers())) {
            cluster = started;
            disks.stopWriteBackOnClose();
            String servers = RackCluster.servers(cluster.brokers());
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) RACKS)))
                    .all()
                    .get();
            load = new Load(servers, TOPIC, PARTITIONS, RATE);
            try (Transfers running = new Transfers(admin, servers, TRANSFER_TIME)) {
                transfers = running;
                load.start();
                awaitRecovery("the start");
                kill(activeController(admin));
                cutOff(activeController(admin));
                long lost = 0;
                for (int cut = 0; cut < MAX_POWER_CUTS && lost == 0; cut++) {
                    lost = cutPower(activeController(admin), disks);
                }
                assertThat(lost).as("bytes that the power cut has taken").isPositive();
                restartInTurn();
                say("transfers " + transfers);
            } finally {
                load.stop();
            }

            Ledger.Findings findings = load.readBack();
            say(findings.toString());
            assertThat(List.of(findings.lost(), findings.duplicated(), findings.reordered(), findings.phantoms()))
                    .as("lost, duplicated, reordered, phantoms; %s", findings)
                    .containsOnly(0L);
            assertThat(findings.acknowledged()).isEqualTo(findings.sent()).isEqualTo(findings.stored());
            assertThat(findings.seen()).as("read along").isPositive();
        }
    }

    private void kill(int rack) throws Exception {
        cluster.kill(cluster.rack(rack));
        awaitWritesWithout(rack, "is killed");
        // Neither the controller nor a broker of another rack may stop now.
        for (NodeProcess node : cluster.rack(rack % RACKS + 1).subList(0, 2)) {
            CommandRun refusal = canStop(node, Duration.ZERO);
            assertThat(refusal.exitCode()).as("%s", refusal).isEqualTo(NOT_NOW);
        }
        cluster.start(cluster.rack(rack));
        awaitRecovery("the kill");
    }

    private void cutOff(int rack) throws Exception {
        cluster.cutOff(rack);
        awaitWritesWithout(rack, "is cut off");
        cluster.heal();
        awaitRecovery("the network partition");
    }

    /** Returns the bytes that the rack has lost. */
    private long cutPower(int rack, PowerDisks disks) throws Exception {
        List<NodeProcess> nodes = cluster.rack(rack);
        cluster.cutOff(rack); // so all its nodes fall silent at the same moment
        cluster.kill(nodes);
        long written = logBytes(nodes);
        nodes.forEach(disks::loseUnsyncedWrites);
        long lost = written - logBytes(nodes);
        awaitWritesWithout(rack, "has lost power and %d of %d bytes".formatted(lost, written));
        cluster.heal();
        cluster.start(nodes);
        awaitRecovery("the power cut");
        return lost;
    }

    /** Only {@code can-stop} waits for the previous node to catch up. */
    private void restartInTurn() throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            CommandRun check = canStop(node, Conditions.TIMEOUT);
            assertThat(check.exitCode()).as("%s", check).isZero();
            cluster.stop(node);
            awaitWrites();
            say("node " + node.id() + " is stopped, and writes go on");
            cluster.start(List.of(node));
        }
        awaitRecovery("the restarts");
    }

    private void awaitWritesWithout(int rack, String fault) {
        awaitInSync(
                cluster.brokers().stream()
                        .filter(node -> rackOf(node.id()) != rack)
                        .toList(),
                RACKS - 1);
        awaitWrites();
        say("rack " + rack + " " + fault + ", and writes go on");
    }

    private void awaitWrites() {
        load.awaitEachPartition();
        transfers.awaitCommits();
    }

    private void awaitRecovery(String after) throws Exception {
        transfers.awaitCommits(); // which creates the transaction log at the start
        awaitInSync(cluster.brokers(), RACKS);
        load.awaitEachPartition();
        transfers.check();
        cluster.assertSound();
        say("all replicas are in sync after " + after);
    }

    /** Waits until these brokers have this number of in-sync replicas of each partition, and no other broker has one. */
    private static void awaitInSync(List<NodeProcess> brokers, int replicas) {
        List<Integer> ids = brokers.stream().map(NodeProcess::id).toList();
        try (Admin admin = adminOf(brokers)) {
            Conditions.await(replicas + " replicas are in sync")
                    .pollInterval(Duration.ofMillis(250))
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(partitions(admin))
                            .allMatch(one -> one.isr().size() == replicas
                                    && one.isr().stream().allMatch(node -> ids.contains(node.id()))));
        }
    }

    private static List<TopicPartitionInfo> partitions(Admin admin) throws Exception {
        Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        List<TopicPartitionInfo> all = new ArrayList<>();
        admin.describeTopics(topics).allTopicNames().get().values().forEach(topic -> all.addAll(topic.partitions()));
        return all;
    }

    private static int activeController(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    private static Admin adminOf(List<NodeProcess> brokers) {
        return Admin.create(Map.of("bootstrap.servers", RackCluster.servers(brokers)));
    }

    private CommandRun canStop(NodeProcess node, Duration wait) {
        return CommandRun.of(
                "can-stop",
                Integer.toString(node.id()),
                "--wait=" + wait.toSeconds(),
                "--bootstrap-server=" + RackCluster.servers(cluster.brokers()));
    }

    /** Of the load's segments on these nodes. Zeros do not count, because a power cut can leave them in place of data. */
    private static long logBytes(List<NodeProcess> nodes) throws IOException {
        long count = 0;
        for (NodeProcess node : nodes) {
            try (Stream<Path> files = Files.walk(node.data())) {
                for (Path file : files.toList()) {
                    if (node.data().relativize(file).toString().matches(TOPIC + "-.*\\.log")) {
                        byte[] bytes = Files.readAllBytes(file);
                        count += IntStream.range(0, bytes.length)
                                .filter(i -> bytes[i] != 0)
                                .count();
                    }
                }
            }
        }
        return count;
    }

    private void say(String what) {
        System.out.printf(
                "racks: %d brokers, %d s: %s%n",
                BROKERS, Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(), what);
    }
}
