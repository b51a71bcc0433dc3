package io.highwater.itests.security;

import static io.highwater.itests.security.ExpiringCluster.LIFETIME;
import static io.highwater.itests.security.SecuredCluster.eventually;
import static java.time.temporal.ChronoUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.security.TestCertificates;
import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Under writes, all that has a lifetime is renewed, the old one ends, and then each node restarts. OAuth tokens and the
 * credentials for S3 expire all the time. The old certificate ends when its authority is withdrawn, and not by the clock,
 * so that it does not matter how long the nodes take to load the next one.
 */
@Tag("long")
class LifetimesIT {
    private static final String TIERED = "tiered";
    private static final ScramMechanism SCRAM = ScramMechanism.fromMechanismName(ExpiringCluster.SCRAM);

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final List<SteadyWriter> writers = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();
    private final Instant oldEnd = Instant.now().plus(Duration.ofDays(60)).truncatedTo(SECONDS);
    private TestCertificates oldAuthority;
    private TestCertificates newAuthority;
    private Path trustedByClients;
    private ExpiringBucket bucket;
    private ExpiringCluster cluster;
    private Admin admin;
    private SteadyClients oauthClients;

    @BeforeEach
    void start() throws Exception {
        oldAuthority = new TestCertificates(Files.createDirectory(directory.resolve("old")));
        newAuthority = new TestCertificates(Files.createDirectory(directory.resolve("new")));
        trustedByClients = Files.writeString(directory.resolve("clients.pem"), pem(oldAuthority) + pem(newAuthority));
        bucket = closeLater(new ExpiringBucket());
        cluster = closeLater(new ExpiringCluster(directory, bucket, trustedByClients));
        cluster.trust(pem(oldAuthority));
        cluster.show(oldAuthority.endingAt("node", oldEnd).pem());
        cluster.startAll();
        admin = cluster.admin();
        Map<String, String> tiering = Map.of("remote.storage.enable", "true", "segment.ms", "1000");
        admin.createTopics(List.of(new NewTopic(TIERED, 3, (short) 3).configs(tiering)))
                .all()
                .get();
        oauthClients = closeLater(new SteadyClients(admin, cluster.brokers(), cluster.withOauth()));
    }

    @AfterEach
    void stop() {
        started.forEach(each -> Utils.closeQuietly(each, each.getClass().getSimpleName()));
    }

    @Test
    void noWriteFailsAndUploadsGoOn() throws Exception {
        Map<String, String> oldPassword = addUser("old");
        Map<String, String> newPassword = addUser("new");
        DelegationToken replaced =
                admin.createDelegationToken().delegationToken().get();
        DelegationToken renewed =
                admin.createDelegationToken().delegationToken().get();
        SteadyWriter withOldPassword = write("old-password", oldPassword);
        SteadyWriter withReplacedToken = write("replaced-token", login(replaced));
        awaitProgress();

        cluster.trust(pem(oldAuthority) + pem(newAuthority));
        cluster.awaitLoaded(oldEnd, 1);
        Instant later = oldEnd.plus(Duration.ofDays(1));
        cluster.show(newAuthority.endingAt("node", later).pem());
        cluster.awaitLoaded(later, 1);
        cluster.trust(pem(newAuthority));
        Files.writeString(trustedByClients, pem(newAuthority));

        write("new-password", newPassword);
        end(withOldPassword);
        alter(new UserScramCredentialDeletion("old", SCRAM));

        end(withReplacedToken);
        letExpire(replaced, Duration.ofSeconds(1));
        Instant tokenEnd = letExpire(renewed, LIFETIME.dividedBy(2));
        admin.renewDelegationToken(renewed.hmac()).expiryTimestamp().get();
        write("renewed-token", login(renewed));

        cluster.awaitLoaded(later, 2);
        eventually().until(() -> Instant.now().isAfter(tokenEnd));
        for (NodeProcess node : cluster.nodes()) {
            restart(node);
            awaitProgress();
        }

        awaitRefused(oldPassword);
        awaitRefused(login(replaced));
        assertAllIsStoredOnce();
    }

    private void restart(NodeProcess node) throws IOException {
        List<String> settings = cluster.withOauth().entrySet().stream()
                .map(each -> each.toString().replace("\\", "\\\\"))
                .toList();
        String file =
                Files.write(directory.resolve("client.properties"), settings).toString();
        CommandRun check = CommandRun.of("can-stop", "" + node.id(), "--wait", "180", "--command-config", file);
        assertThat(check.exitCode()).as(check.out() + check.err()).isZero();
        node.stop();
        node.start();
        node.awaitServing();
    }

    private void awaitProgress() throws Exception {
        for (SteadyWriter writer : writers) {
            writer.awaitProgress();
        }
        oauthClients.awaitProgress();
        bucket.awaitUpload();
    }

    private void assertAllIsStoredOnce() throws Exception {
        oauthClients.endAndCheck();
        for (SteadyWriter writer : List.copyOf(writers)) {
            end(writer);
        }
        assertThat(Clients.readAll(cluster.brokers(), TIERED, cluster.withOauth()))
                .extracting(one -> one.value())
                .containsExactlyInAnyOrderElementsOf(acknowledged);
        for (NodeProcess node : cluster.nodes()) {
            assertThat(node.console()).doesNotContain("keeps its old certificates", "are not used everywhere");
        }
    }

    private SteadyWriter write(String name, Map<String, String> login) throws Exception {
        awaitKnown(login);
        SteadyWriter writer = closeLater(new SteadyWriter(cluster.brokers(), TIERED, name, login));
        writers.add(writer);
        return writer;
    }

    private void end(SteadyWriter writer) throws Exception {
        writers.remove(writer);
        acknowledged.addAll(writer.end());
    }

    private Map<String, String> addUser(String name) throws Exception {
        alter(new UserScramCredentialUpsertion(name, new ScramCredentialInfo(SCRAM, 4096), "of-" + name));
        return cluster.withScram(name, "of-" + name, false);
    }

    private void alter(UserScramCredentialAlteration change) throws Exception {
        admin.alterUserScramCredentials(List.of(change)).all().get();
    }

    private Map<String, String> login(DelegationToken token) {
        return cluster.withScram(token.tokenInfo().tokenId(), token.hmacAsBase64String(), true);
    }

    private Instant letExpire(DelegationToken token, Duration left) throws Exception {
        var options = new ExpireDelegationTokenOptions().expiryTimePeriodMs(left.toMillis());
        return Instant.ofEpochMilli(admin.expireDelegationToken(token.hmac(), options)
                .expiryTimestamp()
                .get());
    }

    /** Each broker learns of a login from the metadata, and a producer would not try it twice. */
    private void awaitKnown(Map<String, String> login) {
        for (String broker : cluster.brokers().split(",", -1)) {
            eventually().ignoreExceptions().until(() -> logIn(broker, login));
        }
    }

    private void awaitRefused(Map<String, String> login) {
        eventually()
                .untilAsserted(() -> assertThatThrownBy(() -> logIn(cluster.brokers(), login))
                        .hasCauseInstanceOf(SaslAuthenticationException.class));
    }

    private static boolean logIn(String servers, Map<String, String> login) throws Exception {
        Map<String, Object> settings = new HashMap<>(login);
        settings.put("bootstrap.servers", servers);
        try (Admin client = Admin.create(settings)) {
            return client.describeCluster().clusterId().get() != null;
        }
    }

    private static String pem(TestCertificates authority) throws IOException {
        return Files.readString(authority.authority());
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        started.push(resource);
        return resource;
    }
}
