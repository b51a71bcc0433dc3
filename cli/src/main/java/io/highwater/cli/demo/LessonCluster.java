package io.highwater.cli.demo;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.local.BackgroundNodes;
import io.highwater.cli.local.ClusterFolder;
import io.highwater.cli.local.ClusterStart;
import io.highwater.cli.local.LocalPorts;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** Creates and deletes the cluster of the lesson. Node 4 is the only controller, so that any number of brokers can stop. */
public final class LessonCluster {
    public static final int NODES = 4;
    public static final int DEFAULT_PORT = 9_192;
    static final int CONTROLLER = 4;
    static final List<Integer> BROKERS = List.of(1, 2, 3);
    public static final Duration MAX_WAIT = Duration.ofSeconds(150);

    private LessonCluster() {}

    public static void up(ClusterFolder place, int basePort, PrintStream out, PrintStream err)
            throws IOException, InterruptedException {
        if (place.isLesson()) {
            throw new StartRefusedException(place.path() + " exists: to begin again, first run highwater lesson down");
        }
        if (Files.exists(place.path())) {
            throw new StartRefusedException(
                    place.path() + " exists, but has no lesson: move it away, or use another folder");
        }
        LocalPorts.requireUnused(basePort, 0, 2, 10, 12, 20, 22, 31, 32);
        ClusterFolder folder = ClusterFolder.create(place.path(), NODES, basePort, "lesson=yes");
        new ClusterStart(folder, MAX_WAIT, err).all(id -> settings(folder, id));
        // The order of the replicas decides who leads first, and who next.
        NewTopic topic = new NewTopic("fruit", Map.of(0, BROKERS)).configs(Map.of("min.insync.replicas", "2"));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", folder.address(1)))) {
            admin.createTopics(List.of(topic)).all().get();
        } catch (ExecutionException e) {
            throw new StartRefusedException("cannot create the topic: " + Reason.of(e), e);
        }
        LessonPartition partition = new LessonPartition(folder);
        partition.await("the replicas of the topic", partition::readWithOffsets);
        out.println("Live view: " + folder.url(1) + "/#/topics/fruit");
    }

    public static void down(ClusterFolder folder, PrintStream err) throws IOException, InterruptedException {
        new BackgroundNodes(folder).killAll();
        folder.delete();
        try {
            Files.delete(folder.path());
        } catch (DirectoryNotEmptyException e) {
            err.println("highwater: " + folder.path() + " stays, because it has files that are not the lesson's");
        }
    }

    /** No timer may change the leader or the ISR, or end a held fetch, while the reader thinks. */
    private static List<String> settings(ClusterFolder folder, int id) {
        String controller = folder.controllerAddress(CONTROLLER);
        long weekMs = Duration.ofDays(7).toMillis();
        return List.of(
                "process.roles=" + (id == CONTROLLER ? "controller" : "broker"),
                "listeners=" + (id == CONTROLLER ? "CONTROLLER://" + controller : "PLAINTEXT://" + folder.address(id)),
                "controller.quorum.voters=" + CONTROLLER + "@" + controller,
                "highwater.step.enabled=true",
                "replica.lag.time.max.ms=" + weekMs,
                "replica.socket.timeout.ms=" + weekMs,
                "connections.max.idle.ms=" + weekMs,
                "highwater.isr.disconnect.grace.ms=-1",
                "highwater.controller.disconnect.grace.ms=-1",
                "highwater.disk.handover.enable=false",
                "auto.leader.rebalance.enable=false",
                "broker.session.timeout.ms=20000",
                "auto.create.topics.enable=false");
    }
}
