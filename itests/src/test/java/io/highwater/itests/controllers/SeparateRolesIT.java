package io.highwater.itests.controllers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.quorum.QuorumNode;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Nodes that are only controllers or only brokers, and a quorum that grows from one voter. */
@Tag("long")
class SeparateRolesIT {
    private static final String SERVERS = "controller.quorum.bootstrap.servers";
    private static final String UNLISTED = "CONTROLLERS_UNLISTED";

    private final Deque<Broker> running = new ArrayDeque<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private final String clusterId = Uuid.randomUuid().toString();
    private final Logger quorumLog = (Logger) LoggerFactory.getLogger(QuorumNode.class);
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
            if (line.getLevel().equals(Level.WARN) && line.getFormattedMessage().contains("second cluster")) {
                warnings.add(line.getFormattedMessage());
            }
        }
    };

    @TempDir
    Path directory;

    @BeforeEach
    void listenToTheLog() {
        appender.start();
        quorumLog.addAppender(appender);
    }

    @AfterEach
    void stopTheLastFirst() {
        quorumLog.detachAppender(appender);
        running.forEach(Broker::stop);
    }

    @Test
    void aQuorumGrowsAndWorksWithoutItsFirstVoter() throws Exception {
        List<Integer> ports = Ports.free(5);
        String controllers = "127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1) + ",127.0.0.1:" + ports.get(2);
        Broker first = controller(
                10, ports.get(0), Map.of("controller.quorum.bootstrap.servers", "127.0.0.1:" + ports.get(0)));
        controller(11, ports.get(1), Map.of("controller.quorum.bootstrap.servers", controllers));
        broker(1, ports.get(3), controllers);
        broker(2, ports.get(4), controllers);
        String servers = "127.0.0.1:" + ports.get(3) + ",127.0.0.1:" + ports.get(4);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            // By hand first: the leader refuses a change while that of the joining node is uncommitted.
            admin.addRaftVoter(
                            11,
                            caughtUpObserver(admin, 11).replicaDirectoryId(),
                            Set.of(new RaftVoterEndpoint("CONTROLLER", "127.0.0.1", ports.get(1))))
                    .all()
                    .get();
            assertThat(voters(admin)).containsExactlyInAnyOrder(10, 11);
            controller(12, ports.get(2), Map.of(SERVERS, controllers, "controller.quorum.auto.join.enable", "true"));
            await().until(() -> voters(admin).equals(Set.of(10, 11, 12)));
            awaitEqualLogs(admin);

            stop(first);

            await().ignoreExceptions().until(() -> quorum(admin).leaderId() != 10);
            admin.createTopics(List.of(new NewTopic("grown", 2, (short) 2)))
                    .all()
                    .get();
            Clients.writeNumbered(servers, "grown", 0, 10, Map.of());
            assertThat(Clients.readValues(servers, "grown")).hasSize(10);
        }
    }

    @Test
    void aFirstControllerThatNamesNoOtherIsWarnedOfUntilItDoes() throws Exception {
        List<Integer> ports = Ports.free(3);
        String own = "127.0.0.1:" + ports.get(0);
        String both = own + ",127.0.0.1:" + ports.get(1);
        String warning = "Controller 10 names no other controller in its settings, but the quorum has voter 11.";
        Broker first = controller(10, ports.get(0), Map.of(SERVERS, own));
        Broker broker = start(
                1,
                Map.of(
                        "process.roles",
                        "broker",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:" + ports.get(2),
                        "highwater.http.port",
                        "0",
                        SERVERS,
                        both));
        await().until(() -> broker.inside().image().namesNoOtherController(10));
        assertThat(get(broker, "/api/why")).startsWith("200").doesNotContain(UNLISTED);
        assertThat(warnings).isEmpty();

        controller(11, ports.get(1), Map.of(SERVERS, both, "controller.quorum.auto.join.enable", "true"));
        await().untilAsserted(() ->
                assertThat(get(broker, "/api/why")).contains(warning, SERVERS).containsOnlyOnce(UNLISTED));
        await().until(() -> !warnings.isEmpty());
        stop(first);
        assertThat(warnings).singleElement().asString().contains(warning, SERVERS);
        assertThat(get(broker, "/api/why")).as("while it is down").contains(warning);

        Broker unchanged = controller(10, ports.get(0), Map.of(SERVERS, own));
        await().until(() -> warnings.size() == 2);
        stop(unchanged);

        controller(10, ports.get(0), Map.of(SERVERS, both));
        await().untilAsserted(() ->
                assertThat(get(broker, "/api/why")).startsWith("200").doesNotContain(UNLISTED));
        assertThat(warnings).hasSize(2);
    }

    @Test
    void aControllerIsReadyOnlyWhileItHasAMajority() throws Exception {
        List<Integer> ports = Ports.free(3);
        Map<String, String> settings = Map.of(
                "controller.quorum.voters",
                "1@127.0.0.1:%d,2@127.0.0.1:%d,3@127.0.0.1:%d".formatted(ports.toArray()),
                "highwater.http.port",
                "0");
        Broker first = controller(1, ports.get(0), settings);
        assertThat(readiness(first)).startsWith("503 not ready: no leader");

        Broker second = controller(2, ports.get(1), settings);
        await().until(() ->
                readiness(first).startsWith("200") && readiness(second).startsWith("200"));

        second.kill();
        running.remove(second);
        await().until(() -> readiness(first).startsWith("503 not ready: no leader"));
    }

    private void stop(Broker node) {
        node.stop();
        running.remove(node);
    }

    private String readiness(Broker node) throws IOException, InterruptedException {
        return get(node, "/readyz");
    }

    private String get(Broker node, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + node.ports().get("highwater.http.port") + path);
        HttpResponse<String> answer =
                http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        return answer.statusCode() + " " + answer.body();
    }

    private void broker(int id, int port, String controllers) {
        start(
                id,
                Map.of(
                        "process.roles",
                        "broker",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:" + port,
                        "controller.quorum.bootstrap.servers",
                        controllers));
    }

    private Broker controller(int id, int port, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("process.roles", "controller");
        settings.put("listeners", "CONTROLLER://127.0.0.1:" + port);
        return start(id, settings);
    }

    private Broker start(int id, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("node.id", Integer.toString(id));
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("log.dirs", directory.resolve("node-" + id).toString());
        settings.put("highwater.cluster.id", clusterId);
        settings.putIfAbsent("highwater.http.port", "-1");
        settings.put("controller.quorum.election.timeout.ms", "300");
        settings.put("controller.quorum.fetch.timeout.ms", "1000");
        BrokerConfig config = BrokerConfig.of(settings);
        Broker.format(config);
        Broker started = Broker.start(config, "a test", new StopRequest());
        running.push(started);
        return started;
    }

    private static QuorumInfo quorum(Admin admin) throws ExecutionException, InterruptedException {
        return admin.describeMetadataQuorum().quorumInfo().get();
    }

    private static Set<Integer> voters(Admin admin) throws ExecutionException, InterruptedException {
        return Set.copyOf(quorum(admin).voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .toList());
    }

    /** The leader names a new voter before the others have that record. */
    private static void awaitEqualLogs(Admin admin) {
        await().until(() -> quorum(admin).voters().stream()
                        .map(QuorumInfo.ReplicaState::logEndOffset)
                        .distinct()
                        .count()
                == 1);
    }

    /** The leader refuses a voter that it does not know, or that has never caught up. */
    private static QuorumInfo.ReplicaState caughtUpObserver(Admin admin, int id) {
        return await().until(
                        () -> quorum(admin).observers().stream()
                                .filter(each -> each.replicaId() == id
                                        && each.lastCaughtUpTimestamp().isPresent())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
