package io.highwater.itests.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code export} writes, {@code apply} brings back on an empty cluster. */
@NullUnmarked
@Tag("long")
class ExportIT {
    private static final int SEEDS = Integer.getInteger("highwater.export.seeds", 6);
    private static final List<String> TOPICS = List.of(
            "007", "no", "null", "1e3", "-", "---", "...", "a.b", "0x1F", "1.0", "__mine", "Y", "x".repeat(249));
    private static final List<String> TEXTS = List.of(
            "*",
            "default",
            "<default>",
            "~",
            "null",
            "007",
            "a: b",
            " #",
            "\"",
            "\\",
            "'",
            "\n",
            "\t",
            "\0",
            "\u001b",
            "\u0085",
            "\u2028",
            "\uFEFF",
            "\uFFFE",
            "é",
            "😀",
            "%20",
            "CN=a,O=b",
            "[",
            "&a",
            "!",
            "<<",
            "a:",
            "# end");
    private static final Map<String, List<String>> SETTINGS = Map.of(
            "retention.ms", List.of("-1", "007", " 5 ", "+9223372036854775807"),
            "cleanup.policy", List.of("compact", "delete, compact", "compact,compact", ""),
            "min.cleanable.dirty.ratio", List.of(".50", "1", "1e-9"),
            "min.insync.replicas", List.of("1", "2"),
            "preallocate", List.of("FALSE"),
            "compression.type", List.of("zstd ", "producer"));

    private static HighwaterTestCluster cluster;
    private static Admin admin;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        cluster = HighwaterTestCluster.builder()
                .config("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .config("super.users", "User:ANONYMOUS")
                .config("metadata.max.idle.interval.ms", "0")
                .start();
        admin = Clients.admin(cluster);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void empty() throws Exception {
        admin.deleteTopics(admin.listTopics().names().get()).all().get();
        admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
        List<ClientQuotaAlteration> removals = new ArrayList<>();
        quotas().forEach((entity, values) -> removals.add(new ClientQuotaAlteration(
                entity,
                values.keySet().stream()
                        .map(key -> new ClientQuotaAlteration.Op(key, null))
                        .toList())));
        admin.alterClientQuotas(removals).all().get();
    }

    @Test
    void randomClustersComeBackWithEachNameAndNumber() throws Exception {
        for (int seed = 0; seed < SEEDS; seed++) {
            empty();
            fill(new Random(seed));
            Set<String> topics = admin.listTopics().names().get();
            var acls = admin.describeAcls(AclBindingFilter.ANY).values().get();
            var quotas = quotas();

            assertRoundTrip();

            assertThat(admin.listTopics().names().get()).as("seed %d", seed).isEqualTo(topics);
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).hasSameElementsAs(acls);
            assertThat(quotas()).isEqualTo(quotas);
        }
    }

    @Test
    void aThousandTopicsComeBack() throws Exception {
        admin.createTopics(IntStream.range(0, 1_000)
                        .mapToObj(at -> new NewTopic("t" + at, 1, (short) 1).configs(Map.of("retention.ms", "" + at)))
                        .toList())
                .all()
                .get();

        assertThat(assertRoundTrip()).contains("  t999:\n", "retention.ms: 999\n");
    }

    @Test
    void eachSpellingOfAValueIsEqualToWhatTheClusterMakesOfIt() throws Exception {
        StringBuilder file = new StringBuilder("topics:\n");
        SETTINGS.forEach((name, values) -> values.forEach(
                value -> file.append("  t%d: {settings: {%s: \"%s\"}}\n".formatted(file.length(), name, value))));

        assertThat(apply(file.toString()).exitCode()).isZero();

        assertChangesNothing(file.toString());
    }

    @Test
    void whatAReassignmentOrARestoreOwnsIsLeftOutAndLeftAlone() throws Exception {
        String mark = "2100000000:1,2100000010:5,2100000020:5,2100000030:1234";
        cluster.createTopic("moving", 1, 1, Map.of("leader.replication.throttled.replicas", "0:1"));
        cluster.createTopic(
                "restored",
                1,
                1,
                Map.of("follower.replication.throttled.replicas", mark, "retention.ms", "-1", "retention.bytes", "-1"));

        String file = export();

        assertThat(file.substring(file.indexOf("topics:")))
                .contains("settings: {}", "retention.ms: 1234")
                .doesNotContain("throttled", "-1");
        assertChangesNothing(file);
    }

    @Test
    void aRuleThatCanMatchNothingIsLeftOutWithANoteAndThenIsSurplus() throws Exception {
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "hr.*", PatternType.LITERAL),
                        new AccessControlEntry("User:a", "*", AclOperation.READ, AclPermissionType.DENY))))
                .all()
                .get();
        cluster.awaitSameMetadata();

        CommandRun run = CommandRun.of("export", "--bootstrap-server", cluster.bootstrapServers());

        assertThat(run.err()).contains("leaves out the ACL for User:a", "pattern: prefixed");
        assertThat(apply(run.out()))
                .matches(applied -> applied.exitCode() == 3 && applied.out().contains("- ACL for User:a"));
    }

    @Test
    void aRebuiltClusterKeepsRecordsAsLongAndHasTheGroupsSettings() throws Exception {
        try (var old = HighwaterTestCluster.builder()
                        .config("log.retention.hours", "-1")
                        .config("log.cleanup.policy", "compact")
                        .topic("ledger", 1)
                        .start();
                var rebuilt = HighwaterTestCluster.builder()
                        .config("log.retention.bytes", "5")
                        .start()) {
            Path file = Files.writeString(
                    directory.resolve("f.yaml"), "groups: {g: {settings: {share.auto.offset.reset: earliest}}}");
            assertThat(CommandRun.of("apply", file.toString(), "--bootstrap-server", old.bootstrapServers())
                            .exitCode())
                    .isZero();
            String exported = CommandRun.of("export", "--bootstrap-server", old.bootstrapServers())
                    .out();
            Files.writeString(file, exported);

            assertThat(CommandRun.of("apply", file.toString(), "--bootstrap-server", rebuilt.bootstrapServers()))
                    .matches(run -> run.exitCode() == 0);

            var topic = new ConfigResource(ConfigResource.Type.TOPIC, "ledger");
            Config settings = Clients.admin(rebuilt)
                    .describeConfigs(List.of(topic))
                    .all()
                    .get()
                    .get(topic);
            assertThat(Stream.of("retention.ms", "retention.bytes", "cleanup.policy")
                            .map(name -> settings.get(name).value()))
                    .containsExactly("-1", "-1", "compact");
            assertThat(CommandRun.of("export", "--bootstrap-server", rebuilt.bootstrapServers())
                            .out())
                    .contains("share.auto.offset.reset: earliest")
                    .isEqualTo(exported);
            Files.writeString(file, exported.replace("log.retention.ms: -1", "log.retention.ms: 1000"));
            assertThat(CommandRun.of("apply", file.toString(), "--bootstrap-server", rebuilt.bootstrapServers())
                            .err())
                    .contains("deletes records sooner, needs");
            Files.writeString(file, "cluster: {id: other}");
            assertThat(CommandRun.of("apply", file.toString(), "--bootstrap-server", rebuilt.bootstrapServers())
                            .err())
                    .contains(":1: this is for the cluster other");
        }
    }

    @Test
    void ofBrokersThatDifferTheFileHasTheDefaultThatKeepsMost() throws Exception {
        try (var mixed = HighwaterTestCluster.builder().brokers(2).start();
                Admin its = Clients.admin(mixed)) {
            for (int keeper : List.of(1, 2)) {
                for (int id : List.of(1, 2)) {
                    var broker = new ConfigResource(ConfigResource.Type.BROKER, "" + id);
                    var entry = new ConfigEntry("log.retention.ms", id == keeper ? "-1" : "3600000");
                    its.incrementalAlterConfigs(
                                    Map.of(broker, List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
                            .all()
                            .get();
                    await().until(
                                    () -> its.describeConfigs(List.of(broker))
                                            .all()
                                            .get()
                                            .get(broker)
                                            .get(entry.name())
                                            .value(),
                                    entry.value()::equals);
                }

                CommandRun run = CommandRun.of("export", "--bootstrap-server", mixed.bootstrapServers());

                assertThat(run.out()).contains("log.retention.ms: -1");
                assertThat(run.err()).contains("the brokers differ in log.retention.ms");
            }
        }
    }

    private String assertRoundTrip() throws Exception {
        String file = export();
        empty();
        assertThat(export()).endsWith("topics: {}\n# end\n");
        assertThat(apply(file)).matches(run -> run.exitCode() == 0);
        assertThat(export()).isEqualTo(file);
        assertChangesNothing(file);
        return file;
    }

    private void assertChangesNothing(String file) throws Exception {
        long before = admin.describeMetadataQuorum().quorumInfo().get().highWatermark();
        assertThat(apply(file).out()).isEqualToIgnoringNewLines("No differences.");
        assertThat(admin.describeMetadataQuorum().quorumInfo().get().highWatermark())
                .isEqualTo(before);
    }

    private static void fill(Random random) throws Exception {
        List<NewTopic> topics = new ArrayList<>();
        for (String name : TOPICS) {
            Map<String, String> settings = new HashMap<>();
            SETTINGS.keySet().stream()
                    .sorted()
                    .filter(key -> random.nextBoolean())
                    .forEach(key -> settings.put(key, any(random, SETTINGS.get(key))));
            topics.add(new NewTopic(name, 1 + random.nextInt(2), (short) 1).configs(settings));
        }
        admin.createTopics(topics.subList(random.nextInt(4), topics.size()))
                .all()
                .get();
        List<AclBinding> acls = new ArrayList<>();
        Map<ClientQuotaEntity, ClientQuotaAlteration> quotas = new HashMap<>();
        for (int count = 0; count < 40; count++) {
            ResourceType type = ResourceType.fromCode((byte) random.nextInt(2, 8));
            acls.add(new AclBinding(
                    new ResourcePattern(
                            type,
                            type == ResourceType.CLUSTER
                                    ? "kafka-cluster"
                                    : type == ResourceType.TOPIC ? any(random, TOPICS) : text(random),
                            any(random, List.of(PatternType.LITERAL, PatternType.PREFIXED))),
                    new AccessControlEntry(
                            any(random, List.of("User:", "Group:")) + text(random),
                            any(random, List.of("*", "127.0.0.1", "127.0.0.0/8", "0:0:0:0:0:0:0:1")),
                            any(
                                    random,
                                    List.of(
                                            AclOperation.ALL,
                                            type == ResourceType.USER
                                                    ? AclOperation.CREATE_TOKENS
                                                    : AclOperation.DESCRIBE)),
                            any(random, List.of(AclPermissionType.ALLOW, AclPermissionType.DENY)))));
            Map<String, String> names = new HashMap<>();
            List<String> types = any(
                    random,
                    List.of(List.of("user"), List.of("client-id"), List.of("user", "client-id"), List.of("ip")));
            types.forEach(each -> names.put(
                    each,
                    random.nextInt(3) == 0
                            ? null
                            : each.equals("ip") ? "127.0.0." + random.nextInt(2, 9) : text(random)));
            var values = types.contains("ip")
                    ? List.of(new ClientQuotaAlteration.Op("connection_creation_rate", 1e6 + random.nextInt(100)))
                    : List.of(
                            new ClientQuotaAlteration.Op(
                                    "producer_byte_rate", (double) random.nextLong(1, Long.MAX_VALUE)),
                            new ClientQuotaAlteration.Op("request_percentage", 1e4 / random.nextDouble()));
            quotas.put(new ClientQuotaEntity(names), new ClientQuotaAlteration(new ClientQuotaEntity(names), values));
        }
        admin.createAcls(acls).all().get();
        admin.alterClientQuotas(quotas.values()).all().get();
    }

    private static String text(Random random) {
        String text = any(random, TEXTS) + (random.nextBoolean() ? "" : any(random, TEXTS));
        return text.equals(text.strip()) && !text.matches("\\*|<default>")
                ? text
                : "a" + text + "z"; // or it could match nothing
    }

    private static <T> T any(Random random, List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    private static Map<ClientQuotaEntity, Map<String, Double>> quotas() throws Exception {
        return admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get();
    }

    private static String export() {
        CommandRun run = CommandRun.of("export", "--bootstrap-server", cluster.bootstrapServers());
        assertThat(run.err()).isEmpty();
        return run.out();
    }

    private CommandRun apply(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("cluster.yaml"), text);
        return CommandRun.of("apply", file.toString(), "--bootstrap-server", cluster.bootstrapServers());
    }
}
