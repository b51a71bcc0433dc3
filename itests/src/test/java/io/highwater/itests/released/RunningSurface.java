package io.highwater.itests.released;

import static io.highwater.itests.released.BuildCluster.eventually;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Lists the settings, routes, JSON fields and metrics of two running nodes. Some fields only exist while something is
 * wrong, so a write waits for a held follower, which then stops.
 */
final class RunningSurface {
    private static final String PARTITION = "/api/partitions/copied/0";

    private static final List<String> PATHS = List.of(
            "/",
            "/healthz",
            "/readyz",
            "/metrics",
            "/api/cluster",
            "/api/topics/orders?from=1",
            "/api/partitions/transfers/0",
            PARTITION,
            "/api/events?partition=orders-0",
            "/api/isr-changes",
            "/api/groups",
            "/api/transactions",
            "/api/lint",
            "/api/cluster?filter=ord&sort=-health",
            "/api/groups?filter=readers&topic=orders&sort=name",
            "/api/step");

    /** A parameter that is no longer read is no longer refused. */
    private static final List<String> REFUSED = List.of(
            "topics/none",
            "topics/orders?from=x",
            "partitions/orders/9",
            "cluster?sort=x",
            "usage?sort=x",
            "groups?sort=x",
            "lint?limit=x",
            "events?partition=x",
            "events?broker=x",
            "events?kind=x",
            "events?since=x",
            "events?limit=x",
            "isr-changes?partition=x",
            "isr-changes?broker=x");

    private static final List<String> REFUSED_SEARCHES = List.of(
            "from=x", "from=offset&at=x", "from=time&at=x", "partitions=x", "in=x", "limit=x", "cursor=x", "topicId=x");

    private static final List<String> REFUSED_FORMS_AND_TIMES =
            List.of("?as=x", "?as=shown&case=x", "?from=time&since=x", "?until=x", "?until=now&zone=x", "/0/0?part=x");

    private static final String LOCAL = """
        {"replicas":[{"topic":"copied","partition":0},{"topic":"transfers","partition":0},{"topic":"none","partition":0}],
         "transactions":true,
        "positions":[{"topic":"orders","partition":0,"offset":0}],"isrChanges":{"broker":-1},"groups":true,"acks":true,
        "events":{"partition":{"topic":"orders","partition":0},"sinceNumber":0,"limit":10}}""";

    private final Set<String> lines = new TreeSet<>();
    private final HttpSurface http = new HttpSurface(lines);
    private final NodeProcess leader;

    private RunningSurface(NodeProcess leader) {
        this.leader = leader;
    }

    static Set<String> of(Build build, Path directory) throws Exception {
        Map<String, String> more = QueueAndTier.settings(directory.resolve("store"));
        try (BuildCluster cluster = new BuildCluster(build, directory);
                Workload workload =
                        new Workload(cluster.startFirstAsProcess(more).address())) {
            NodeProcess leader = cluster.node(1);
            RunningSurface surface = new RunningSurface(leader);
            surface.get("/metrics"); // some meters count from the first scrape on
            workload.create();
            workload.write(1);
            Clients.writeNumbered(leader.address(), "orders", 0, 1, Map.of("acks", "1"));
            surface.addSettings(workload.admin());
            try (NodeProcess follower = cluster.startBroker(more)) {
                workload.admin()
                        .createTopics(List.of(new NewTopic("copied", Map.of(0, List.of(1, 2)))))
                        .all()
                        .get();
                surface.whileAWriteWaits(follower);
                surface.addRecordsUsageAndPlans(new CommandLine(build, directory));
                surface.addSearchAndTopicSettings();
                surface.addShownRecordsAndNotes();
                follower.stop();
            }
            surface.withoutTheFollower();
            surface.get("/api/partitions/" + QueueAndTier.TIERED + "/0");
            surface.get("/api/why?topic=copied");
            surface.get("/api/why?group=classic-readers");
            return surface.lines;
        }
    }

    private void addSettings(Admin admin) throws Exception {
        List<ConfigResource> resources = List.of(
                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                new ConfigResource(ConfigResource.Type.GROUP, "consumer-readers"));
        admin.describeConfigs(resources)
                .all()
                .get()
                .forEach((resource, config) -> config.entries()
                        .forEach(entry ->
                                lines.add("setting " + resource.type() + " " + entry.name() + " " + entry.type())));
    }

    private void whileAWriteWaits(NodeProcess follower) throws Exception {
        try (KafkaProducer<String, String> producer = Clients.producer(leader.address(), Map.of())) {
            producer.send(new ProducerRecord<>("copied", "first")).get();
            http.get(follower.http("/metrics"));
            step("hold?broker=1&follower=2");
            await("/api/step", "\"ageMs\"");
            var written = producer.send(new ProducerRecord<>("copied", "second"));
            await(PARTITION, "\"waitsFor\":[2]");
            step("release?broker=1&follower=2");
            await("/api/step", "\"fetchOffset\":2");
            readAll();
            step("local?verb=look");
            step("end");
            written.get();
        }
    }

    private void addRecordsUsageAndPlans(CommandLine commands) throws Exception {
        eventually().alias("in sync").until(() -> get("/readyz/in-sync").startsWith("ready"));
        await("/api/records/orders/0", "\"headerCount\":1");
        await("/api/usage", "\"rates\":{");
        await("/api/usage", "\"complete\":true");
        http.refusal(leader.http("/api/records/orders/9"));
        awaitAnswer(commands, "can-stop 1", "\"offline\":[\"");
        awaitAnswer(commands, "drain --status", "\"activeController\":true");
        awaitAnswer(commands, "balance --dry-run", "\"moves\":[{");
    }

    private void addSearchAndTopicSettings() throws Exception {
        await("/api/records/orders?from=start&limit=1&partitions=0", "\"next\":\"");
        await("/api/records/transfers?text=committed&in=value", "\"COMMITTED\"");
        get("/api/records/orders/0/0");
        get("/api/settings/orders");
        for (String query : REFUSED_SEARCHES) {
            http.refusal(leader.http("/api/records/orders?" + query));
        }
        http.refusal(leader.http("/api/records/orders/0/999"));
        http.refusal(leader.http("/api/settings/none"));
    }

    private void addShownRecordsAndNotes() throws Exception {
        await("/api/records/transfers?text=COMMITTED&as=shown&case=ignore", "\"match\":{");
        await("/api/records/orders?from=time&since=2001-01-01T00:00&until=now&zone=UTC&as=shown", "\"offset\"");
        http.addFields("/api/records/*/OFFSET?as=shown ", new JsonObject(get("/api/records/orders/0/0?as=shown")));
        for (String part : List.of("key", "header-0")) {
            lines.add("part " + part + " " + Json.encode(get("/api/records/orders/0/0?part=" + part)));
        }
        for (String query : REFUSED_FORMS_AND_TIMES) {
            http.refusal(leader.http("/api/records/orders" + query));
        }
        await("/api/why?topic=copied", "TOPIC_CREATED");
        await("/api/why?group=classic-readers", "LAST_COMMITS");
        step("expire?broker=2"); // it leads nothing, so no ISR changes
    }

    private void awaitAnswer(CommandLine commands, String command, String text) {
        String[] words = (command + " --json").split(" ", -1);
        String answer = eventually()
                .alias(command + " has " + text)
                .until(() -> commands.ask(leader.address(), words), each -> each.contains(text));
        http.addFields(command + " ", new JsonObject(answer));
    }

    private void withoutTheFollower() throws Exception {
        await("/api/isr-changes", "\"lastReason\":\"");
        await(PARTITION, "\"reason\":\"");
        await("/metrics", "highwater_consumergroup_lag_seconds{");
        await("/metrics", "highwater_durability_lint_findings{");
        await("/api/history", "\"values\"");
        readAll();
        http.stream(
                leader.http("/api/live?partitions=orders-0&events=1&cluster=1&groups=1&hz=10"),
                "partitions",
                "events",
                "cluster",
                "groups");
        for (String path : REFUSED) {
            http.refusal(leader.http("/api/" + path));
        }
    }

    private void readAll() throws Exception {
        for (String path : PATHS) {
            get(path);
        }
        http.post(leader.http("/api/local"), LOCAL);
    }

    private String get(String path) throws Exception {
        return http.get(leader.http(path));
    }

    private void step(String command) throws Exception {
        http.post(leader.http("/api/step/" + command), "");
    }

    private void await(String path, String text) {
        eventually().alias(path + " has " + text).until(() -> get(path).contains(text));
    }
}
