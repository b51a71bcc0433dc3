package io.highwater.itests.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.RawRequests;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the README and of the tasks on several machines as they are printed, on their own ports. Needs Linux and kcat. */
@Tag("long")
class ManualCommandsIT {
    private static final String DATA = "/var/lib/highwater/data";

    private static final String BACKUP_ID = "20261229T231500Z-1a2b3c4d";
    private static final String NODE_1 = Terminal.addressOf(1) + ":9092";

    private static final String HEALTHY = "No trouble was found";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** It needs a dynamic quorum. */
    private static final Set<String> NOT_RUN = Set.of("Add or remove a controller");

    @TempDir
    Path home;

    private Terminal terminal;
    private final Deque<ManualPage.Block> blocks = new ArrayDeque<>();
    private final Map<Integer, Terminal.Job> nodes = new TreeMap<>();
    private String clusterId = "";

    @BeforeEach
    void open() throws IOException {
        terminal = new Terminal(home);
    }

    @AfterEach
    void close() throws Exception {
        try (Terminal last = terminal) {
            if (Files.exists(home.resolve("highwater-demo"))) {
                last.run(home, "highwater cluster down --dir highwater-demo");
            }
        }
    }

    @Test
    void theReadme() throws Exception {
        read(ManualPage.of("README.md"));

        List<String> first = next("Highwater").lines().toList();
        assertThat(first).hasSize(2).last().asString().startsWith("./mvnw verify"); // which runs this test
        Terminal.Job broker = terminal.start(home, first.get(0)).awaitLine("bin/highwater consume greetings");
        assertThat(terminal.run(home, next("Highwater"))).contains("hello");
        broker.stop();
        assertThat(next("Kill a broker")).startsWith("bin/highwater demo "); // which PrometheusIT runs
        terminal.run(home, "highwater cluster up 3 --dir highwater-demo --base-port 19092"); // its nodes alone
        assertThat(terminal.run(home, next("Kill a broker"))).contains("The cluster has 3 brokers");
        assertThat(next("Kill a broker")).contains("docker compose -f grafana/compose.yaml up");

        assertThat(blocks).isEmpty();
    }

    @Test
    void theTasksOnSeveralMachines() throws Exception {
        Terminal.assumeMachines();
        ManualPage page = ManualPage.of("docs/operate/deploy.md");
        read(page);
        Stream.of(
                        "docs/operate/restart.md",
                        "docs/operate/add-and-remove-nodes.md",
                        "docs/operate/replace-a-disk.md",
                        "docs/troubleshoot/full-disk.md",
                        "docs/operate/backup.md")
                .map(ManualPage::of)
                .forEach(this::read);
        String settings = page.blocks().stream()
                .filter(block -> block.language().equals("properties"))
                .findFirst()
                .orElseThrow()
                .text();
        clusterId = terminal.run(home, next("Run on several machines")).strip();
        String firstStart = next("Run on several machines");
        for (int id = 1; id <= 3; id++) {
            nodes.put(id, terminal.start(machine(id, settings), filledIn(firstStart, id)));
        }
        nodes.values().forEach(node -> node.awaitLine("serves after"));
        onNode(1, next("Run on several machines"));
        onNode(
                1,
                "kafka-consumer-groups.sh --bootstrap-server node1:9092"
                        + " --group billing --topic orders --reset-offsets --to-earliest --execute");

        assertThat(onNode(1, next("Rolling restart"))).contains("Node 1 can stop");
        restart(1);
        awaitWhy(HEALTHY);
        String check = next("Rolling restart");
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(onNode(1, check)).contains(HEALTHY));

        String ofBroker = settings.replace("broker,controller", "broker").replaceAll(",CONTROLLER://.*", "");
        nodes.put(
                4,
                terminal.start(machine(4, ofBroker), filledIn(next("Add a broker"), 4))
                        .awaitLine("serves after"));
        assertThat(onNode(1, next("Add a broker"))).contains("The cluster is balanced");
        assertThat(brokersWithReplicas()).contains(4);

        assertThat(onNode(1, next("Decommission a broker"))).contains("Broker 4 is empty and may go");
        stop(4);
        awaitWhy("The cluster has 3 brokers");

        stop(3);
        onNode(3, "rm -r " + DATA + "; mkdir " + DATA + "\n" + next("Replace a disk"));
        start(3);
        awaitWhy(HEALTHY);
        onNode(1, next("A disk is full"));

        String backup = onNode(1, next("Back up")).replaceAll("(?s).*The backup (\\S+) is complete.*", "$1");
        assertThat(onNode(1, next("List, verify and expire").replace(BACKUP_ID, backup + " --dry-run")))
                .contains(backup + " is whole");
        List.of(1, 2, 3).forEach(this::stop);
        String restore = next("Restore a cluster").replace(BACKUP_ID, backup);
        for (int id = 1; id <= 3; id++) {
            onNode(id, "rm -r " + DATA + "\n" + restore);
            nodes.put(id, terminal.start(machine(id), "highwater start -c server.properties"));
        }
        nodes.values().forEach(node -> node.awaitLine("serves after"));
        assertThat(onNode(1, next("Restore a cluster").replace(BACKUP_ID, backup)))
                .contains("settings back: 1");

        deleteTopic("orders");
        assertThat(onNode(1, next("Get a deleted topic back")))
                .contains("orders is restored", "billing is moved", "--delete-config retention.ms");
        assertThat(onNode(1, next("Get a deleted topic back"))).contains("settings back: 1");

        List.of(1, 2, 3).forEach(this::stop);
        onNode(1, next("Copy a stopped cluster"));
        assertThat(blocks).isEmpty();
    }

    private void read(ManualPage page) {
        page.blocks().stream()
                .filter(block -> block.language().equals("bash") && !NOT_RUN.contains(block.section()))
                .forEach(blocks::add);
    }

    private String next(String section) {
        ManualPage.Block block = blocks.remove();
        assertThat(block.section()).isEqualTo(section);
        return block.text();
    }

    private Path machine(int id, String settings) throws IOException {
        Path directory = Files.createDirectories(machine(id));
        String own = settings.replace("node.id=1", "node.id=" + id)
                .replace("//node1", "//node" + id)
                .replace("host=node1", "host=node" + id)
                .replace("rack1", "rack" + id);
        Files.writeString(
                directory.resolve("server.properties"),
                own.replace(DATA, directory.resolve("data").toString())
                        + "\nhighwater.backup.store=file:" + home.resolve("backups")
                        + "\noffsets.topic.num.partitions=3"
                        + "\nhighwater.balance.disk.max.percent=100\n"); // however full this machine is
        return directory;
    }

    private Path machine(int id) {
        return home.resolve("node" + id);
    }

    private String filledIn(String script, int id) {
        return script.replace("CLUSTER_ID", clusterId)
                .replace(DATA, machine(id).resolve("data").toString());
    }

    private String onNode(int id, String script) throws IOException, InterruptedException {
        return terminal.run(machine(id), filledIn(script, id));
    }

    private void stop(int id) {
        Objects.requireNonNull(nodes.remove(id)).stop();
    }

    private void start(int id) throws IOException {
        nodes.put(
                id,
                terminal.start(machine(id), "highwater start -c server.properties")
                        .awaitLine("serves after"));
    }

    private void restart(int id) throws IOException {
        stop(id);
        start(id);
    }

    // What the manual does not print is done in this JVM, which does not know the names of the machines.

    private static void awaitWhy(String text) {
        URI why = URI.create("http://" + Terminal.addressOf(1) + ":9404/api/why");
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    try (InputStream answer = why.toURL().openStream()) {
                        assertThat(answer).asString(StandardCharsets.UTF_8).contains(text);
                    }
                });
    }

    private static Stream<Integer> brokersWithReplicas() {
        return RawRequests.ask(NODE_1, MetadataRequest.Builder.allTopics().build(), MetadataResponse.class)
                .topicMetadata()
                .stream()
                .flatMap(topic -> topic.partitionMetadata().stream())
                .flatMap(partition -> partition.replicaIds.stream());
    }

    private static void deleteTopic(String name) {
        var body = new DeleteTopicsRequestData().setTopicNames(List.of(name)).setTimeoutMs(60_000);
        assertThat(RawRequests.ask(NODE_1, new DeleteTopicsRequest.Builder(body).build(), DeleteTopicsResponse.class)
                        .errorCounts())
                .containsOnlyKeys(Errors.NONE);
    }
}
