package io.highwater.itests.damage;

import static io.highwater.itests.rig.InJvmQuorum.BROKER_ONLY;
import static io.highwater.itests.rig.InJvmQuorum.VOTERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.InJvmNode;
import io.highwater.itests.rig.InJvmQuorum;
import io.highwater.itests.rig.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The metadata log of a node is damaged: it is copied again, or the node stops and the manual's step helps. */
@Tag("long")
class MetadataDamageIT {
    private static final String LOG = "__cluster_metadata-0";
    private static final String FLUSHED = ".highwater-flushed";
    private static final String MANUAL = "docs/troubleshoot/metadata-log.md";
    private static final String MAX_WAIT = "initial.broker.registration.timeout.ms";
    private static final String[] SMALL_FILES = {
        "internal.metadata.log.segment.bytes=2048", "metadata.log.max.record.bytes.between.snapshots=1024"
    };

    @TempDir
    Path directory;

    private final List<String> topics = new ArrayList<>();

    private enum Damage {
        PAYLOAD,
        OFFSET,
        EPOCH,
        LENGTH,
        CUT,
        ZEROED,
        MISSING_SEGMENT,
        SNAPSHOT,
        QUORUM_STATE
    }

    private enum Place {
        FOLLOWER,
        LEADER,
        BROKER
    }

    @Test
    void inAStaticQuorum() throws Exception {
        try (InJvmQuorum cluster = new InJvmQuorum(directory, false, SMALL_FILES)) {
            isCopiedAgain(cluster, Damage.CUT, Place.LEADER, true);
            isCopiedAgain(cluster, Damage.PAYLOAD, Place.BROKER, false);
            aCopyByHandHelpsIfNobodyCanLead(cluster);
        }
    }

    @Test
    void inADynamicQuorum() throws Exception {
        try (InJvmQuorum cluster = new InJvmQuorum(directory, true, SMALL_FILES)) {
            aLeaderWithoutItsQuorumStateKeepsItsLog(cluster);
            isCopiedAgain(cluster, Damage.EPOCH, Place.LEADER, false);
            aCopyByHandHelpsIfNobodyCanLead(cluster);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false, 0", "false, true, 1", "true, false, 2", "true, true, 0"})
    @Tag("soak")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void eachDamageInEachPlace(boolean isDynamic, boolean isKilled, int firstPlace) throws Exception {
        try (InJvmQuorum cluster = new InJvmQuorum(directory, isDynamic, SMALL_FILES)) {
            List<Place> places = new ArrayList<>(List.of(Place.values()));
            Collections.rotate(places, firstPlace);
            for (Damage damage : Damage.values()) {
                isCopiedAgain(cluster, damage, places.get(0), isKilled);
                Collections.rotate(places, 1);
            }
        }
    }

    private void isCopiedAgain(InJvmQuorum cluster, Damage damage, Place place, boolean isKilled) throws Exception {
        int leader = cluster.quorum().leaderId();
        int id = switch (place) {
            case LEADER -> leader;
            case FOLLOWER -> leader % VOTERS.size() + 1;
            case BROKER -> BROKER_ONLY;
        };
        if (!cluster.inJvm(id).isRunning()) {
            cluster.inJvm(id).start();
            cluster.inJvm(id).awaitServing();
        }
        fillLog(cluster, id);
        if (isKilled) {
            cluster.inJvm(id).kill();
        } else {
            cluster.inJvm(id).stop();
        }

        damage(cluster, id, damage);
        cluster.inJvm(id).start();

        cluster.inJvm(id).awaitServing();
        // A broker does not vote, so it just fetches the end that it lacks.
        if (place != Place.BROKER || damage != Damage.CUT) {
            assertThat(cluster.inJvm(id).log())
                    .as("%s on the %s", damage, place)
                    .contains("is copied again");
        }
        assertHasAllTopics(cluster, id);
    }

    /** Strimzi deletes the file before every start. */
    private void aLeaderWithoutItsQuorumStateKeepsItsLog(InJvmQuorum cluster) throws Exception {
        createTopic(cluster);
        int id = cluster.quorum().leaderId();
        cluster.inJvm(id).stop();
        Files.delete(cluster.data(id).resolve(LOG).resolve("quorum-state"));

        cluster.inJvm(id).start();

        cluster.inJvm(id).awaitServing();
        assertThat(cluster.inJvm(id).log()).doesNotContain("is damaged", "is copied again");
        assertHasAllTopics(cluster, id);
    }

    /** Two of three are damaged. */
    private void aCopyByHandHelpsIfNobodyCanLead(InJvmQuorum cluster) throws Exception {
        for (int id : VOTERS) {
            fillLog(cluster, id);
        }
        cluster.inJvm(BROKER_ONLY).close();
        int good = cluster.quorum().leaderId();
        List<Integer> damaged = VOTERS.stream().filter(id -> id != good).toList();
        for (int id : damaged) {
            cluster.inJvm(id).kill();
            damage(cluster, id, Damage.PAYLOAD);
        }
        cluster.inJvm(good).kill();
        NodeProcess process = cluster.node(damaged.get(0));
        InJvmNode other = cluster.inJvm(damaged.get(1));
        process.start("--set", MAX_WAIT + "=1");
        other.start(Map.of(MAX_WAIT, "1"));
        assertThat(process.awaitExitCode()).isEqualTo(1);
        assertThat(List.of(process.consoleSinceStart(), other.awaitRefusal()))
                .allSatisfy(reason -> assertThat(reason).contains("no other controller leads", MANUAL));

        for (int id : damaged) {
            Path log = cluster.data(id).resolve(LOG);
            Path old = Files.move(log, cluster.data(id).resolveSibling("old-metadata"));
            Files.createDirectory(log);
            for (Path file : cluster.files(good, LOG, "")) {
                Files.copy(file, log.resolve(file.getFileName()));
            }
            Files.copy(old.resolve(FLUSHED), log.resolve(FLUSHED), StandardCopyOption.REPLACE_EXISTING);
        }
        VOTERS.forEach(id -> cluster.inJvm(id).start());

        for (int id : VOTERS) {
            cluster.inJvm(id).awaitServing();
            assertHasAllTopics(cluster, id);
        }
    }

    /** Until the node has a rolled segment and a snapshot. A log that was copied again begins with one segment. */
    private void fillLog(InJvmQuorum cluster, int id) throws Exception {
        do {
            createTopic(cluster);
        } while (segments(cluster, id).size() < 2
                || cluster.files(id, LOG, ".checkpoint").stream()
                        .allMatch(file -> file.getFileName().toString().startsWith("0".repeat(20))));
    }

    private void createTopic(InJvmQuorum cluster) throws Exception {
        String name = "topic-" + topics.size();
        cluster.admin()
                .createTopics(List.of(new NewTopic(name, 1, (short) 3)))
                .all()
                .get();
        topics.add(name);
    }

    private void assertHasAllTopics(InJvmQuorum cluster, int id) {
        // A new client asks its bootstrap server.
        try (var consumer = Clients.consumer(cluster.address(id), Map.of())) {
            assertThat(consumer.listTopics()).containsOnlyKeys(topics);
        }
    }

    private static void damage(InJvmQuorum cluster, int id, Damage damage) throws IOException {
        List<Path> segments = segments(cluster, id);
        List<Path> snapshots = cluster.files(id, LOG, ".checkpoint");
        // A kill can come before the flush of the last batch, so the end is damaged from the last but one segment on.
        Path segment = segments.get(segments.size() - 2);
        Path last = segments.get(segments.size() - 1);
        switch (damage) {
            case PAYLOAD -> flip(segment, 65);
            case OFFSET -> flip(segment, 5);
            case LENGTH -> flip(segment, 11);
            case EPOCH -> flip(segment, 13);
            case SNAPSHOT -> flip(snapshots.get(snapshots.size() - 1), 65);
            case QUORUM_STATE -> flip(segment.resolveSibling("quorum-state"), 0);
            case MISSING_SEGMENT -> {
                Files.delete(segment);
                for (Path snapshot : segment.equals(segments.get(0)) ? snapshots : List.<Path>of()) {
                    Files.delete(snapshot); // it could replace the first segment
                }
            }
            case ZEROED -> Files.write(segment, new byte[(int) Files.size(segment)]);
            case CUT -> {
                Files.delete(last);
                Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), 30));
            }
        }
    }

    private static List<Path> segments(InJvmQuorum cluster, int id) throws IOException {
        return cluster.files(id, LOG, ".log").stream()
                .filter(file -> file.toFile().length() > 0)
                .toList();
    }

    private static void flip(Path file, int position) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[position] ^= 1;
        Files.delete(file); // a snapshot is read-only
        Files.write(file, bytes);
    }
}
