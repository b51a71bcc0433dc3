package io.highwater.itests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.broker.backup.store.TopicRestoreMark;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.cli.CommandRun;
import io.highwater.itests.released.Archives;
import io.highwater.itests.rig.Program;
import io.highwater.itests.rig.ShortLivedJvm;
import io.highwater.itests.security.Access.Result;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stock clients write and read over each security protocol, with each way to log in: as a user who may, as one who may
 * not, and as one whom the broker does not know. Each gets what Kafka answers.
 */
@Tag("long")
class SecurityMatrixIT {
    private static final List<String> MECHANISMS = List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER");
    private static final int CLIENTS_AT_ONCE = 4;

    /** Everybody may write and read it. */
    private static final String OPEN = "open";

    /** Only alice may write and read it; the others may describe it. */
    private static final String ORDERS = "orders";

    @TempDir
    private static Path directory;

    private static SecuredCluster cluster;
    private static List<Access> accesses;

    @BeforeAll
    static void startOneNode() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        cluster = new SecuredCluster(directory, certificates, 1, Program.TESTED);
        accesses = accesses(certificates);
        Admin admin = cluster.admin();
        admin.createTopics(List.of(new NewTopic(OPEN, 1, (short) 1), new NewTopic(ORDERS, 1, (short) 1)))
                .all()
                .get();
        admin.createAcls(List.of(
                        allow("User:*", ResourceType.TOPIC, OPEN, AclOperation.ALL),
                        allow("User:*", ResourceType.TOPIC, ORDERS, AclOperation.DESCRIBE),
                        allow("User:alice", ResourceType.TOPIC, ORDERS, AclOperation.ALL),
                        allow("User:*", ResourceType.GROUP, "readers", AclOperation.READ)))
                .all()
                .get();
        addScramUsers(admin, ScramMechanism.SCRAM_SHA_256);
        addScramUsers(admin, ScramMechanism.SCRAM_SHA_512);
        // The broker gets the changes a moment after the controller has answered, the users last.
        await().until(() -> mechanisms(admin, "bob") == 2);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void javaClients44() {
        assertEach(
                accesses,
                access -> assertThat(AccessProgram.result(javaSettings(access)))
                        .as(access.name())
                        .isEqualTo(expectedOfJava(access)));
    }

    @Test
    void javaClients28() throws Exception {
        String old = Path.of(System.getProperty("highwater.oldClient"), "*").toString();

        // Their SASL calls Subject.getSubject, which throws in Java 25.
        List<Access> tried =
                accesses.stream().filter(access -> access.mechanism().isEmpty()).toList();

        assertThat(javaResults(old, tried))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(tried.stream()
                        .map(access -> access.name() + ": " + expectedOfJava(access))
                        .toList());
    }

    @Test
    void librdkafka() {
        assumeTrue(Kcat.isInstalled(), "kcat is not installed");

        assertKcat(access -> !Kcat.isScram(access));
    }

    @Test
    void librdkafkaWithScram() {
        assumeTrue(Kcat.isInstalled() && Kcat.hasRightScram(), "kcat with librdkafka 2.6.1 or later is not installed");

        assertKcat(Kcat::isScram);
    }

    @Test
    void aRestoreOfTopicsNeedsTheRightsThatTheManualNames() throws Exception {
        Path store = directory.resolve("store");
        Archives.unpack(Path.of("src/test/resources/released/022e30eb/backups.zip"), store);
        List<AclBinding> rights =
                new ArrayList<>(List.of(allow("User:alice", ResourceType.GROUP, "tellers", AclOperation.READ)));
        Stream.of(AclOperation.CREATE, AclOperation.READ, AclOperation.WRITE, AclOperation.ALTER_CONFIGS)
                .forEach(operation -> rights.add(allow("User:alice", ResourceType.TOPIC, "copy", operation)));
        rights.add(allow("User:alice", ResourceType.TOPIC, "unwritable", AclOperation.CREATE));
        rights.add(allow("User:alice", ResourceType.TOPIC, "unwritable", AclOperation.READ));
        cluster.admin().createAcls(rights).all().get();
        await().until(() -> cluster.admin()
                .describeAcls(AclBindingFilter.ANY)
                .values()
                .get()
                .containsAll(rights));

        assertThat(restoreAs("bob", store).err()).contains("cannot describe copy", "authorization failed");
        assertThat(restoreAs("alice", store).out()).contains("tellers is moved");
        assertThat(restoreAs("alice", store).out()).contains("An earlier run", "tellers is moved");
        assertThat(runAs("alice", store, "--topics=orders", "--as=unwritable", "--dry-run")
                        .err())
                .contains("lacks Write and AlterConfigs");
        await().until(() -> isWritten("copy"));
        CommandRun finish = runAs("alice", store, "--finish");
        assertThat(finish.exitCode()).as("%s", finish).isZero();
        assertThat(finish.out()).contains("settings back: 1");
        await().until(() -> !isWritten("copy"));
        CommandRun again = runAs("alice", store, "--finish", "--topics=copy");
        assertThat(again.exitCode()).as("%s", again).isZero();
        assertThat(again.err()).contains("Nothing is left to finish for copy");
    }

    @Test
    void verifySucceedsOnlyIfNoTopicCanBeHiddenFromItsLogin() throws Exception {
        AclBinding all = allow("User:bob", ResourceType.TOPIC, "*", AclOperation.ALL);
        AclBinding ofCluster = allow("User:bob", ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE);
        AclBinding denial = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, ORDERS, PatternType.LITERAL),
                new AccessControlEntry("User:bob", "*", AclOperation.ALL, AclPermissionType.DENY));

        CommandRun unsure = verifyAsBobWith(all, denial);
        CommandRun hidden = verifyAsBobWith(all, denial, ofCluster);
        CommandRun whole = verifyAsBobWith(all, ofCluster);

        assertThat(unsure.out()).contains("needs Describe on the cluster", "unchecked: 1");
        assertThat(unsure.exitCode()).isEqualTo(3);
        assertThat(hidden.out()).contains("UNCHECKED orders: it is hidden", "unchecked: 1");
        assertThat(hidden.exitCode()).isEqualTo(3);
        assertThat(whole.exitCode()).as("%s", whole).isZero();
    }

    private static CommandRun verifyAsBobWith(AclBinding... acls) throws Exception {
        Admin admin = cluster.admin();
        List<AclBinding> added = List.of(acls);
        admin.createAcls(added).all().get();
        try {
            await().until(() ->
                    admin.describeAcls(AclBindingFilter.ANY).values().get().containsAll(added));
            return CommandRun.of("verify", loginOf("bob"));
        } finally {
            admin.deleteAcls(added.stream().map(AclBinding::toFilter).toList())
                    .all()
                    .get();
            await().until(() -> admin.describeAcls(AclBindingFilter.ANY).values().get().stream()
                    .noneMatch(added::contains));
        }
    }

    private static CommandRun restoreAs(String user, Path store) throws IOException {
        return runAs(user, store, "--topics=orders", "--as=copy", "--groups=tellers");
    }

    private static boolean isWritten(String topic) throws Exception {
        return cluster
                .admin()
                .describeConfigs(List.of(new ConfigResource(ConfigResource.Type.TOPIC, topic)))
                .all()
                .get()
                .values()
                .stream()
                .map(config -> TopicRestoreMark.in(Map.of(
                        TopicRestoreMark.SETTING,
                        config.get(TopicRestoreMark.SETTING).value())))
                .anyMatch(mark -> mark != null && mark.isWritten());
    }

    private static CommandRun runAs(String user, Path store, String... options) throws IOException {
        return CommandRun.of(Stream.concat(
                        Stream.of("restore", loginOf(user), "--set=highwater.backup.store=file:" + store),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private static String loginOf(String user) throws IOException {
        Properties settings = new Properties();
        settings.putAll(
                new Access("SASL_SSL", "SCRAM-SHA-512", user, accesses.get(0).certificate(), Result.ALLOWED)
                        .javaSettings());
        settings.put("bootstrap.servers", cluster.servers("SASL_SSL"));
        Path file = directory.resolve(user + ".properties");
        try (OutputStream out = Files.newOutputStream(file)) {
            settings.store(out, null);
        }
        return "--command-config=" + file;
    }

    private static void assertKcat(Predicate<Access> which) {
        assertEach(accesses.stream().filter(which).toList(), access -> {
            String servers = cluster.servers(access.listener());
            String written = Kcat.write(servers, access, topic(access));
            switch (access.expected()) {
                case ALLOWED -> {
                    assertThat(written).isEmpty();
                    assertThat(Kcat.read(servers, access, topic(access))).isEqualTo("a record\n");
                }
                case DENIED -> {
                    assertThat(written).contains("Delivery failed for message: Broker: Topic authorization failed");
                    assertThat(Kcat.read(servers, access, topic(access)))
                            .contains("Fetch from broker 1 failed: Broker: Topic authorization failed");
                }
                case UNKNOWN ->
                    assertThat(written)
                            .contains(access.mechanism().isEmpty() ? "alert certificate unknown" : refusal(access));
            }
        });
    }

    /** Several at a time, because the clients mostly wait. */
    private static void assertEach(List<Access> tried, ThrowingConsumer<Access> check) {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS_AT_ONCE);
        try {
            assertThat(tried.stream()
                            .map(access -> threads.submit(() -> check.accept(access)))
                            .toList())
                    .isNotEmpty()
                    .allSatisfy(Future::get);
        } finally {
            threads.shutdownNow();
        }
    }

    private static Properties javaSettings(Access access) {
        Properties settings = new Properties();
        settings.putAll(access.javaSettings());
        settings.put("bootstrap.servers", cluster.servers(access.listener()));
        settings.put("topic", topic(access));
        return settings;
    }

    /** The output of {@link AccessProgram}, with the version of kafka-clients on the class path. */
    private static List<String> javaResults(String classPath, List<Access> tried) throws Exception {
        Path settings = Files.createTempDirectory(directory, "accesses");
        for (Access one : tried) {
            try (OutputStream out = Files.newOutputStream(settings.resolve(one.name()))) {
                javaSettings(one).store(out, null);
            }
        }
        Path output = Files.createTempFile(directory, "results", null);
        Process process = new ProcessBuilder(ShortLivedJvm.command(
                        ownClasses() + File.pathSeparator + classPath,
                        AccessProgram.class.getName(),
                        settings.toString()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .redirectOutput(output.toFile())
                .start();
        try {
            process.waitFor(); // unlike a read, this ends with the test's timeout
        } finally {
            process.destroyForcibly();
        }
        return Files.readAllLines(output);
    }

    private static String ownClasses() throws URISyntaxException {
        return Path.of(AccessProgram.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toString();
    }

    private static String expectedOfJava(Access access) {
        String result = switch (access.expected()) {
            case ALLOWED -> AccessProgram.DONE;
            case DENIED -> "TopicAuthorizationException: Not authorized to access topics: [orders]";
            case UNKNOWN ->
                access.mechanism().isEmpty()
                        ? "SslAuthenticationException"
                        : "SaslAuthenticationException: " + refusal(access);
        };
        return result + ", " + result;
    }

    /** What the broker answers to an unknown user. */
    private static String refusal(Access access) {
        return switch (access.mechanism()) {
            case "PLAIN" -> "Authentication failed: Invalid username or password";
            case "OAUTHBEARER" -> "{\"status\":\"invalid_token\"}";
            default ->
                "Authentication failed during authentication due to invalid credentials with SASL mechanism "
                        + access.mechanism();
        };
    }

    private static String topic(Access access) {
        return access.user().isEmpty() && access.expected() == Result.ALLOWED ? OPEN : ORDERS;
    }

    private static List<Access> accesses(TestCertificates certificates) {
        TestCertificate alice = certificates.issue("alice");
        List<Access> all = new ArrayList<>();
        for (String listener : List.of("PLAINTEXT", "SSL")) {
            all.add(new Access(listener, "", "", alice, Result.ALLOWED));
            all.add(new Access(listener, "", "", alice, Result.DENIED));
        }
        all.add(new Access("SSL", "", "alice", alice, Result.ALLOWED));
        all.add(new Access("SSL", "", "bob", certificates.issue("bob"), Result.DENIED));
        all.add(new Access("SSL", "", "eve", certificates.foreign("eve"), Result.UNKNOWN));
        for (String listener : List.of("SASL_PLAINTEXT", "SASL_SSL")) {
            for (String mechanism : MECHANISMS) {
                all.add(new Access(listener, mechanism, "alice", alice, Result.ALLOWED));
                all.add(new Access(listener, mechanism, "bob", alice, Result.DENIED));
                all.add(new Access(listener, mechanism, "eve", alice, Result.UNKNOWN));
            }
        }
        return all;
    }

    private static void addScramUsers(Admin admin, ScramMechanism mechanism)
            throws ExecutionException, InterruptedException {
        ScramCredentialInfo information = new ScramCredentialInfo(mechanism, 4_096);
        admin.alterUserScramCredentials(List.of(
                        new UserScramCredentialUpsertion("alice", information, SecuredCluster.password("alice")),
                        new UserScramCredentialUpsertion("bob", information, SecuredCluster.password("bob"))))
                .all()
                .get();
    }

    private static int mechanisms(Admin admin, String user) throws ExecutionException, InterruptedException {
        return admin.describeUserScramCredentials().all().get().entrySet().stream()
                .filter(known -> known.getKey().equals(user))
                .mapToInt(known -> known.getValue().credentialInfos().size())
                .sum();
    }

    private static AclBinding allow(String user, ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry(user, "*", operation, AclPermissionType.ALLOW));
    }
}
