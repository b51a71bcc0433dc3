package io.highwater.itests.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.apply.ClusterFiles;
import io.highwater.cli.apply.Item;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Ports;
import io.highwater.testkit.HighwaterTestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code apply} takes away, and what it leaves to others. */
@NullUnmarked
@Tag("long")
@Tag("gate")
class PruneIT {
    private static final int SEEDS = Integer.getInteger("highwater.prune.seeds", 12);
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required";
    private static final List<String> USERS = List.of("a", "b", "c", "*");
    private static final List<String> ENTITIES = List.of(
            "user: a",
            "user: b",
            "user: a, client-id: x",
            "user: c, default: client-id",
            "default: user",
            "default: user, client-id: x",
            "client-id: x",
            "ip: 127.0.0.9");

    @TempDir
    Path directory;

    /** An entry with one ACL or one quota. The user is null for a quota that has none. */
    private record Rule(String user, String entity, String text, boolean isDeny) {
        boolean isAcl() {
            return entity == null;
        }

        /** The same for two values of one quota. */
        String key() {
            return isAcl() ? text : entity + text.replaceFirst("\\d+$", "");
        }
    }

    @Test
    void fromAnyStateTheFlagLeavesExactlyTheFilesRulesInWhatTheyOwnAndAllOthersUntouched() throws Exception {
        try (var cluster = secured().start()) {
            for (int seed = 0; seed < SEEDS; seed++) {
                Random random = new Random(seed);
                Map<String, Rule> before = anyRules(random, 25);
                assertThat(apply(cluster, fileOf(before.values(), true, null), "--prune"))
                        .matches(run -> run.exitCode() == 0);
                Map<String, Rule> wanted = anyRules(random, random.nextInt(6));
                boolean isWhole = random.nextInt(4) == 0;
                String revoked =
                        random.nextBoolean() && wanted.values().stream().noneMatch(rule -> "b".equals(rule.user))
                                ? "b"
                                : null;
                Set<String> named = wanted.values().stream()
                        .filter(rule -> !rule.isDeny)
                        .map(Rule::user)
                        .collect(Collectors.toCollection(HashSet::new));
                named.add(revoked);
                named.removeAll(Arrays.asList("*", null));
                Set<String> entities = wanted.values().stream()
                        .map(Rule::entity)
                        .filter(entity -> entity != null && !entity.contains("default"))
                        .collect(Collectors.toSet());
                Map<String, Rule> after = new TreeMap<>(before);
                after.values()
                        .removeIf(rule -> isWhole
                                || (!rule.isDeny && named.contains(rule.user))
                                || entities.contains(rule.entity));
                after.putAll(wanted);
                Map<String, Rule> withoutFlag = new TreeMap<>(before);
                withoutFlag.putAll(wanted);
                String file = fileOf(wanted.values(), isWhole, revoked);

                assertThat(apply(cluster, file).exitCode())
                        .as("seed %d", seed)
                        .isEqualTo(withoutFlag.equals(after) ? 0 : 3);
                assertThat(rulesOf(cluster)).as("seed %d", seed).isEqualTo(linesOf(withoutFlag));
                assertThat(apply(cluster, file, "--prune").exitCode()).isZero();
                assertThat(rulesOf(cluster)).as("seed %d", seed).isEqualTo(linesOf(after));
            }
        }
    }

    @Test
    void aServiceGetsItsPasswordLosesItAndDoesNotReturnWithAStaleFile() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "first\n");
        String service =
                "users: {shop: {password: {file: secret}}}\nacls: [{principal: 'User:shop', topic: t, allow: write}]\nquotas: [{user: shop, request_percentage: 90}]";
        Path stale = Files.writeString(directory.resolve("stale.yaml"), service + "\ntopics: {added: {}}");
        int port = Ports.free(1).getFirst();
        Supplier<HighwaterTestCluster.Builder> builder = () -> secured()
                .directory(directory.resolve("data"))
                .config("listeners", "PLAINTEXT://:0,USERS://127.0.0.1:" + port)
                .config(
                        "listener.security.protocol.map",
                        "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,USERS:SASL_PLAINTEXT")
                .config("sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512")
                .config("listener.name.users.scram-sha-256.sasl.jaas.config", SCRAM + ";")
                .config("listener.name.users.scram-sha-512.sasl.jaas.config", SCRAM + ";");
        try (var cluster = builder.get().start()) {
            assertThat(apply(cluster, "users: {shop: {}}"))
                    .matches(run -> run.exitCode() == 3 && run.out().contains("who needs a password"));
            assertThat(apply(cluster, "users: {shop: {password: {variable: NOT_SET}}}")
                            .err())
                    .contains("the variable NOT_SET is not set");
            assertThat(apply(cluster, service).out())
                    .contains("+ user shop", "Made 3 changes.")
                    .doesNotContain("first");
            assertThat(logsIn(port, "first")).containsOnly(true);

            assertThat(apply(
                            cluster,
                            service.replace("file: secret", "variable: NOT_SET").replace("allow: write", "allow: read"),
                            "--prune"))
                    .matches(run -> run.exitCode() == 3 && run.out().contains("Made 2 changes."));
            assertThat(apply(cluster, service, "--prune").exitCode()).isZero();

            Files.writeString(secret, "second");
            assertThat(apply(cluster, service).out()).contains("Set 1 password again", "No differences.");
            cluster.awaitSameMetadata();
            assertThat(logsIn(port, "first")).containsOnly(false);
            assertThat(logsIn(port, "second")).containsOnly(true);

            assertThat(apply(cluster, "acls: [{principal: 'User:shop'}]", "--prune")
                            .out())
                    .contains("- user shop", "- quota", "- ACL", "Made 3 changes.");
        }
        try (var cluster = builder.get().apply(stale).start()) {
            assertThat(Clients.admin(cluster).listTopics().names().get()).contains("added");
            assertThat(rulesOf(cluster)).isEmpty();
            assertThat(logsIn(port, "second")).containsOnly(false);
        }
    }

    @Test
    void noStartBringsBackWhatApplyHasGivenAndAnotherToolHasRevoked() throws Exception {
        String grant = "acls: [{principal: 'User:shop', topic: t, allow: write}]";
        try (var cluster = secured().directory(directory.resolve("data")).start()) {
            assertThat(apply(cluster, grant).exitCode()).isZero();
            Clients.admin(cluster)
                    .deleteAcls(List.of(AclBindingFilter.ANY))
                    .all()
                    .get();
        }
        try (var cluster = secured()
                .directory(directory.resolve("data"))
                .apply(directory.resolve("cluster.yaml"))
                .start()) {
            assertThat(rulesOf(cluster)).isEmpty();
        }
    }

    private static List<Boolean> logsIn(int port, String password) throws InterruptedException {
        List<Boolean> results = new ArrayList<>();
        for (String mechanism : List.of("SCRAM-SHA-256", "SCRAM-SHA-512")) {
            try (Admin admin = Admin.create(Map.of(
                    "bootstrap.servers",
                    "127.0.0.1:" + port,
                    "security.protocol",
                    "SASL_PLAINTEXT",
                    "sasl.mechanism",
                    mechanism,
                    "sasl.jaas.config",
                    SCRAM + " username=shop password=" + password + ";"))) {
                results.add(admin.describeCluster().clusterId().get() != null);
            } catch (ExecutionException e) {
                assertThat(e).hasCauseInstanceOf(SaslAuthenticationException.class);
                results.add(false);
            }
        }
        return results;
    }

    private static Map<String, Rule> anyRules(Random random, int count) {
        Map<String, Rule> rules = new TreeMap<>();
        for (int index = 0; index < count; index++) {
            Rule rule;
            if (random.nextInt(3) > 0) {
                String user = USERS.get(random.nextInt(USERS.size()));
                boolean isDeny = random.nextInt(4) == 0;
                rule = new Rule(
                        user,
                        null,
                        "principal: 'User:%s', %s: r, host: '%s', %s: %s"
                                .formatted(
                                        user,
                                        random.nextBoolean() ? "topic" : "group",
                                        random.nextBoolean() ? "*" : "10.0.0.1",
                                        isDeny ? "deny" : "allow",
                                        random.nextBoolean() ? "read" : "all"),
                        isDeny);
            } else {
                String entity = ENTITIES.get(random.nextInt(ENTITIES.size()));
                rule = new Rule(
                        entity.startsWith("user") ? entity.substring(6, 7) : null,
                        entity,
                        (entity.startsWith("ip")
                                        ? "connection_creation_rate"
                                        : random.nextBoolean() ? "producer_byte_rate" : "consumer_byte_rate")
                                + ": " + random.nextInt(1_000_000, 1_000_002),
                        false);
            }
            rules.put(rule.key(), rule);
        }
        return rules;
    }

    private static String fileOf(Collection<Rule> rules, boolean isWhole, String revoked) {
        Map<String, String> quotas = rules.stream()
                .filter(rule -> !rule.isAcl())
                .collect(Collectors.groupingBy(Rule::entity, Collectors.mapping(Rule::text, Collectors.joining(", "))));
        return "cluster: {whole: %s}\nacls: [%s%s]\nquotas: [%s]"
                .formatted(
                        isWhole,
                        revoked == null ? "" : "{principal: 'User:" + revoked + "'}, ",
                        rules.stream()
                                .filter(Rule::isAcl)
                                .map(rule -> "{" + rule.text + "}")
                                .collect(Collectors.joining(", ")),
                        quotas.entrySet().stream()
                                .map(each -> "{" + each.getKey() + ", " + each.getValue() + "}")
                                .collect(Collectors.joining(", ")));
    }

    private static Set<Object> linesOf(Map<String, Rule> rules) {
        ClusterFile file =
                new ClusterFiles().add(fileOf(rules.values(), false, null), "f").result();
        Set<Object> all =
                new HashSet<>(file.acls().stream().map(Item.Acl::binding).toList());
        file.quotas().forEach(quota -> all.add(List.of(quota.entity(), quota.name(), quota.value())));
        return all;
    }

    /** As Kafka's client reads them. */
    private static Set<Object> rulesOf(HighwaterTestCluster cluster) throws Exception {
        Admin admin = Clients.admin(cluster);
        Set<Object> all =
                new HashSet<>(admin.describeAcls(AclBindingFilter.ANY).values().get());
        admin.describeClientQuotas(ClientQuotaFilter.all())
                .entities()
                .get()
                .forEach((entity, values) -> values.forEach((name, value) -> all.add(List.of(entity, name, value))));
        return all;
    }

    private static HighwaterTestCluster.Builder secured() {
        return HighwaterTestCluster.builder()
                .config("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .config("super.users", "User:ANONYMOUS");
    }

    private CommandRun apply(HighwaterTestCluster cluster, String text, String... flags) throws Exception {
        Path file = Files.writeString(directory.resolve("cluster.yaml"), text);
        return CommandRun.of(Stream.concat(
                        Stream.of("apply", file.toString(), "--bootstrap-server", cluster.bootstrapServers()),
                        Stream.of(flags))
                .toArray(String[]::new));
    }
}
