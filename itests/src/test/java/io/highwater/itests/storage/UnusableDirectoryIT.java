package io.highwater.itests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.cli.CommandRun;
import io.highwater.harness.Shell;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import io.highwater.itests.rig.Scrape;
import io.highwater.itests.soak.Conditions;
import io.highwater.itests.streams.SmallDisks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker starts while one of its two disks is unusable, and again when that is back. With
 * {@code -Dhighwater.tested=KAFKA} it prints with which faults Kafka starts.
 */
@Tag("long")
class UnusableDirectoryIT {
    private static final int ID = 3;
    private static final boolean IS_OURS = Program.TESTED == Program.HIGHWATER;

    /** The scripts get the mount point. */
    private enum Fault {
        MISSING("mv \"$0/data\" \"$0/away\"", "mv -T \"$0/away\" \"$0/data\""),
        UNMOUNTED(
                "mkdir -p \"$0.2\" && mount --bind \"$0\" \"$0.2\" && umount -l \"$0\" && mkdir -p \"$0/data\"",
                "mount --bind \"$0.2\" \"$0\" && umount -l \"$0.2\""),
        UNREADABLE( // also for root
                "cd \"$0/data\" && mv meta.properties .. && mkdir meta.properties",
                "cd \"$0/data\" && rmdir meta.properties && mv ../meta.properties ."),
        FULL("rm -f \"$0/data/.highwater-headroom\"; ! cat /dev/zero > \"$0/other\"", "rm \"$0/other\""),
        READ_ONLY("mount -o remount,ro \"$0\"", "mount -o remount,rw \"$0\"");

        final String begin;
        final String end;

        Fault(String begin, String end) {
            this.begin = begin;
            this.end = end;
        }
    }

    private final Map<String, List<String>> written = new HashMap<>();
    private final List<String> onBadDisk = new ArrayList<>();
    private ProcessCluster cluster;
    private NodeProcess node;
    private Path bad;

    @Test
    void theOtherDiskServesAndNothingIsLostOrCopied(@TempDir Path root) throws Exception {
        try (SmallDisks disks = new SmallDisks();
                ProcessCluster nodes = ProcessCluster.in(root)
                        .nodes(Collections.nCopies(3, Program.TESTED), 1)
                        .http()
                        .settings(
                                "highwater.cluster.id=" + ProcessCluster.CLUSTER_ID, "broker.heartbeat.interval.ms=200")
                        .build()) {
            Path disk = disks.mount(root.resolve("disk"), 64 << 20);
            bad = disk.resolve("data");
            cluster = nodes;
            node = cluster.node(ID);
            node.addSettings("log.dirs=" + node.data() + "," + bad);
            node.format();
            cluster.start();
            createTopics();

            for (Fault fault : Fault.values()) {
                if (fault == Fault.READ_ONLY) { // as after an error of the disk
                    node.kill();
                } else {
                    node.stop();
                }
                Shell.run(fault.begin, disk);
                try {
                    runWithout(fault);
                } finally {
                    Shell.run(fault.end, disk);
                }
                assertThat(starts()).as(node::consoleSinceStart).isTrue();
                written.keySet().forEach(this::assertWhole);
            }
            takeOutOfLogDirs();
        }
    }

    /** Of each kind, one topic on each disk. */
    private void createTopics() throws Exception {
        for (String topic : List.of("lone-a", "lone-b", "unclean-a", "unclean-b", "three-a", "three-b")) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic(
                                    topic, Map.of(0, isLone(topic) ? List.of(ID) : List.of(ID, 1, 2)))
                            .configs(Map.of("unclean.leader.election.enable", "" + topic.startsWith("unclean")))))
                    .all()
                    .get();
            write(topic);
            if (Files.exists(bad.resolve(topic + "-0"))) {
                onBadDisk.add(topic);
            }
        }
        assertThat(onBadDisk).hasSize(3);
    }

    private void runWithout(Fault fault) throws Exception {
        boolean starts = starts();
        System.out.println(Program.TESTED + " starts with a directory that is " + fault + ": " + starts);
        assertThat(starts || !IS_OURS).as(node::consoleSinceStart).isTrue();
        if (!starts) {
            return;
        }
        for (String topic : written.keySet()) {
            if (!isLone(topic) || !onBadDisk.contains(topic)) {
                write(topic);
            }
        }
        if (IS_OURS) {
            assertOffline();
        }
        node.stop();
    }

    private void assertOffline() throws Exception {
        onBadDisk.forEach(topic -> assertThat(node.data().resolve(topic + "-0")).doesNotExist());
        var directories =
                cluster.admin().describeLogDirs(List.of(ID)).allDescriptions().get();
        assertThat(directories.get(ID).get(bad.toString()).error()).isInstanceOf(KafkaStorageException.class);
        assertThat(Scrape.at(node.port(ProcessCluster.HTTP)).text())
                .containsPattern("(?im)^\\w*offline\\w*director\\w*(\\{.*})? 1");
        await().untilAsserted(() -> assertThat(
                        CommandRun.of("why", "topic", onBadDisk.get(0), "--bootstrap-server", node.address())
                                .out())
                .contains(bad + "\" has failed", "restart with that disk")
                .doesNotContain("--election-type unclean"));
    }

    /** By that, the operator asks for new copies. */
    private void takeOutOfLogDirs() {
        node.stop();
        node.addSettings("log.dirs=" + node.data());
        assertThat(starts()).isTrue();
        assertWhole(onBadDisk.get(2));
        assertThat(node.data().resolve(onBadDisk.get(2) + "-0")).exists();
    }

    private boolean starts() {
        node.start();
        await().ignoreException(ExecutionException.class).until(() -> !node.isRunning() || serves());
        return node.isRunning();
    }

    /** Kafka logs only warnings here. */
    private boolean serves() throws Exception {
        return IS_OURS
                ? node.consoleSinceStart().contains("Kafka Server started")
                : cluster.admin()
                        .describeLogDirs(List.of(ID), new DescribeLogDirsOptions().timeoutMs(2000))
                        .allDescriptions()
                        .get()
                        .containsKey(ID);
    }

    private void assertWhole(String topic) {
        Conditions.awaitLeaders(cluster.admin(), topic);
        Conditions.awaitIsr(cluster.admin(), topic, isLone(topic) ? 1 : 3);
        await().untilAsserted(() ->
                assertThat(Clients.readValues(cluster.servers(), topic)).isEqualTo(written.get(topic)));
    }

    private void write(String topic) {
        List<String> values = written.computeIfAbsent(topic, absent -> new ArrayList<>());
        values.addAll(Clients.writeNumbered(cluster.servers(), topic, values.size(), values.size() + 5, Map.of()));
    }

    private static boolean isLone(String topic) {
        return !topic.startsWith("three");
    }
}
