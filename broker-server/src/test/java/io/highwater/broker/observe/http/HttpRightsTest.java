package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.github.benmanes.caffeine.cache.Cache;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.net.LogLines;
import io.highwater.broker.security.HttpLogins;
import io.highwater.broker.security.ListenerStores;
import io.highwater.broker.security.RefusedClientLog;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.broker.time.LoopClock;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.scheduling.Clock;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** HTTP of a node with an authorizer: alice may describe the cluster, carol may also alter it, bob may do nothing. */
class HttpRightsTest {
    private static final HttpRules WITH_ACLS = new HttpRules(true, true, false, true);

    private static TestCertificates certificates;
    private static TestCertificate broker;
    private static TestCertificate alice;

    private final Vertx vertx = Vertx.vertx();

    /** For which mechanisms a login has asked for the users. */
    private final List<String> prepared = new ArrayList<>();

    private final CredentialCache users = new CredentialCache() {
        @Override
        public <C> Cache<C> cache(String mechanism, Class<C> type) {
            prepared.add(mechanism);
            return super.cache(mechanism, type);
        }
    };
    private final LogLines log = new LogLines(RefusedClientLog.class.getName());
    private volatile boolean isLoaded = true;
    private HttpLogins logins;
    private String base;

    @BeforeAll
    static void makeAuthority(@TempDir Path directory) {
        certificates = new TestCertificates(directory);
        broker = certificates.issue("broker");
        alice = certificates.issue("alice");
    }

    @BeforeEach
    void start() throws Exception {
        SlowPasswords.release = new CountDownLatch(1);
        ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_256;
        users.createCache(mechanism.mechanismName(), ScramCredential.class)
                .put("carol", new ScramFormatter(mechanism).generateCredential("carols", 4096));
        BrokerConfig config = config(broker);
        logins = new HttpLogins(config, "INSIDE", users, new DelegationTokenCache(ScramMechanism.mechanismNames()));
        prepared.clear();
        logins.use(config.listeners().stream()
                .collect(Collectors.toMap(each -> each, each -> config, (one, other) -> one, LinkedHashMap::new)));
        base = open(WITH_ACLS);
    }

    private String open(HttpRules rules) {
        BrokerConfig config = config(broker);
        HttpSecurity security =
                new HttpSecurity(null, null, null, null, Set.of(), () -> ListenerStores.read(config, "INSIDE"), null);
        int port = new HttpEndpoint(
                        vertx,
                        new Metrics(1, TestMetrics.USUAL),
                        () -> null,
                        security,
                        new HttpRights(
                                new LoopClock(vertx, Clock.SYSTEM), logins, new ByName(), () -> isLoaded, 1, rules),
                        List.of(() -> List.of(Route.get("/broken", HttpRightsTest::failOnPurpose))),
                        MemoryBudget.ofProcess(Clock.SYSTEM))
                .start(vertx.getOrCreateContext(), "127.0.0.1", 0)
                .toCompletionStage()
                .toCompletableFuture()
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
        return "https://127.0.0.1:" + port;
    }

    @AfterEach
    void stop() {
        SlowPasswords.release.countDown();
        log.close();
        logins.close();
        vertx.close()
                .toCompletionStage()
                .toCompletableFuture()
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }

    @Test
    void aPlainUserOfClientsIsUnknownUntilItsListenerHasItsDynamicSettings() throws Exception {
        String bob = "Basic " + Base64.getEncoder().encodeToString("bob:bobs".getBytes(StandardCharsets.UTF_8));
        InetAddress here = InetAddress.getLoopbackAddress();
        try (HttpLogins starting = new HttpLogins(
                config(broker), "INSIDE", users, new DelegationTokenCache(ScramMechanism.mechanismNames()))) {
            assertThatThrownBy(() -> starting.principal(null, bob, here)).hasMessageContaining("nobody has this name");
        }
        assertThat(logins.principal(null, bob, here).getName()).isEqualTo("bob");
    }

    private static BrokerConfig config(TestCertificate certificate) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.listener.names", "CONTROLLER",
                "listeners", "INSIDE://127.0.0.1:0,USERS://127.0.0.1:0,MORE://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map", "INSIDE:SSL,USERS:SASL_SSL,MORE:SASL_SSL,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name", "INSIDE",
                "controller.quorum.bootstrap.servers", "127.0.0.1:9093",
                "ssl.principal.mapping.rules", "RULE:^CN=([^,]+)$/$1/,DEFAULT",
                "listener.name.users.sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256",
                "listener.name.more.sasl.enabled.mechanisms", "SCRAM-SHA-256,OAUTHBEARER"));
        settings.put("listener.name.users.plain.sasl.server.callback.handler.class", SlowPasswords.class.getName());
        settings.put(
                "listener.name.users.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_bob=\"bobs\";");
        for (String listener : List.of("users", "more")) {
            settings.put(
                    "listener.name." + listener + ".scram-sha-256.sasl.jaas.config",
                    "org.apache.kafka.common.security.scram.ScramLoginModule required;");
        }
        settings.putAll(certificate.pemSettings());
        return BrokerConfig.of(settings);
    }

    @Test
    void healthIsForEverybody() throws Exception {
        assertThat(status(null, "", "/healthz", "GET")).isEqualTo(200);
        assertThat(status(null, "", "/readyz", "GET")).isEqualTo(200);
        assertThat(status(null, "", "/metrics", "GET")).isEqualTo(401);
    }

    @Test
    void aCertificateOrAPasswordNamesTheUser() throws Exception {
        assertThat(status(alice, "", "/metrics", "GET")).isEqualTo(200);
        assertThat(status(null, "carol:carols", "/metrics", "GET")).isEqualTo(200);
        assertThat(status(null, "bob:bobs", "/metrics", "GET")).isEqualTo(403);
        assertThat(status(null, "carol:bobs", "/metrics", "GET")).isEqualTo(401);
        assertThat(status(null, "nobody:", "/metrics", "GET")).isEqualTo(401);
    }

    @Test
    void aCertificateThatNoListenerTakesCountsForARightOfItsOwn() throws Exception {
        base = open(new HttpRules(true, true, true, false));

        assertThat(status(alice, "", "/metrics", "GET")).isEqualTo(200);
        assertThat(status(broker, "", "/metrics", "GET")).isEqualTo(403);
    }

    @Test
    void anAnonymousClientGetsATicketOnlyWhereBrokersAreAnonymous() {
        InetAddress here = InetAddress.getLoopbackAddress();
        for (boolean isInterBroker : List.of(false, true)) {
            for (Authorizer acls : List.of(Authorizer.ALLOWS_EVERYTHING, new ByName())) {
                HttpRights rights =
                        new HttpRights(new LoopClock(vertx, Clock.SYSTEM), logins, acls, () -> true, 1, WITH_ACLS);
                Caller caller = new Caller(KafkaPrincipal.ANONYMOUS, here, "INSIDE", SecurityProtocol.SSL);

                assertThat(rights.ticketFor(new HttpRights.Question(caller, acls), isInterBroker) != null)
                        .isEqualTo(isInterBroker && !(acls instanceof ByName));
            }
        }
    }

    @Test
    void aMechanismIsPreparedOnceAndOnlyForPasswords() {
        assertThat(prepared).containsExactly("SCRAM-SHA-256");
    }

    @Test
    void aWrongPasswordIsLoggedWithItsAddress() throws Exception {
        assertThat(status(null, "carol:guessed", "/metrics", "GET")).isEqualTo(401);

        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("over HTTP from 127.0.0.1:", "nobody has this name and password");
    }

    @Test
    void aRightPasswordIsCheckedOnce() throws Exception {
        assertThat(status(null, "carol:carols", "/metrics", "GET")).isEqualTo(200);
        users.cache("SCRAM-SHA-256", ScramCredential.class).remove("carol");

        assertThat(status(null, "carol:carols", "/metrics", "GET")).isEqualTo(200);
        assertThat(status(null, "carol:guessed", "/metrics", "GET")).isEqualTo(401);
    }

    @Test
    void aHundredLoginsFromOneAddressWaitAndHoldUpNoRequestThatNeedsNoCheck() throws Exception {
        AtomicInteger arrived = new AtomicInteger();
        try (SmallEndpoint node = new SmallEndpoint()) {
            node.start(
                    () -> List.of(Route.get("/", request -> HttpEndpoint.answerReadiness(request, null))),
                    new HttpRights(
                            new LoopClock(node.vertx, Clock.SYSTEM),
                            logins,
                            new ByName(),
                            () -> arrived.incrementAndGet() > 0,
                            1,
                            WITH_ACLS));
            List<Socket> fleet = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                String login = "Authorization: " + basic(SlowPasswords.USER + ":" + i) + "\r\nHost:";
                fleet.add(node.send(SmallEndpoint.get("/").replace("Host:", login)));
            }
            await().until(() -> arrived.get() == fleet.size());

            assertThat(SmallEndpoint.answer(node.send(SmallEndpoint.get("/")))).startsWith("401");
            SlowPasswords.release.countDown();

            for (Socket each : fleet) {
                assertThat(SmallEndpoint.answer(each)).startsWith("200");
            }
        }
    }

    private static String basic(String login) {
        return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    }

    /** Thinks about the password of one user for as long as a test likes, and then accepts it. */
    public static final class SlowPasswords extends PlainServerCallbackHandler {
        static final String USER = "slow";
        static volatile CountDownLatch release = new CountDownLatch(1);

        @Override
        protected boolean authenticate(String username, char[] password) throws IOException {
            if (username.equals(USER)) {
                try {
                    boolean unused = release.await(60, TimeUnit.SECONDS);
                } catch (InterruptedException e) {
                    throw new InterruptedIOException();
                }
                return true;
            }
            return super.authenticate(username, password);
        }
    }

    @Test
    void aNodeThatHasNotLoadedItsUsersSaysSo() throws Exception {
        isLoaded = false;
        users.cache("SCRAM-SHA-256", ScramCredential.class).remove("carol");

        assertThat(status(alice, "", "/metrics", "GET")).isEqualTo(503);
        assertThat(status(null, "carol:carols", "/metrics", "GET")).isEqualTo(503);
        assertThat(status(null, "", "/readyz", "GET")).isEqualTo(200);
    }

    private static void failOnPurpose(HttpServerRequest request) {
        throw new IllegalStateException("a test");
    }

    @Test
    void aRequestThatFailsAfterTheCheckGetsAnAnswer() throws Exception {
        assertThat(status(alice, "", "/broken", "GET")).isEqualTo(500);
    }

    @Test
    void commandsOfStepModeNeedMore() throws Exception {
        assertThat(status(alice, "", "/api/step/end", "POST")).isEqualTo(403);
        assertThat(status(null, "carol:carols", "/api/step/end", "POST")).isEqualTo(405); // past the check
    }

    private int status(@Nullable TestCertificate certificate, String login, String path, String method)
            throws Exception {
        return send(certificate, login, path, method).get(30, TimeUnit.SECONDS);
    }

    private CompletableFuture<Integer> send(
            @Nullable TestCertificate certificate, String login, String path, String method) throws Exception {
        ListenerStores stores = ListenerStores.read(config(certificate == null ? broker : certificate), "INSIDE");
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                certificate == null ? null : new KeyManager[] {stores.keyManager()},
                new TrustManager[] {stores.trustManager()},
                null);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(base + path)).method(method, HttpRequest.BodyPublishers.noBody());
        if (!login.isEmpty()) {
            request.header("Authorization", basic(login));
        }
        return HttpClient.newBuilder()
                .sslContext(context)
                .build()
                .sendAsync(request.build(), HttpResponse.BodyHandlers.discarding())
                .thenApply(HttpResponse::statusCode);
    }

    private final class ByName implements Authorizer {
        @Override
        public boolean allowsEverything(Caller caller) {
            return false;
        }

        @Override
        public boolean allows(ClientRequest request, Access access, boolean isAudited) {
            if (!isLoaded) {
                throw new AuthorizerNotReadyException();
            }
            String name = request.caller().principal().getName();
            return access.type() == ResourceType.CLUSTER
                    && (name.equals("carol")
                            || (Set.of("alice", SlowPasswords.USER).contains(name)
                                    && access.operation() == AclOperation.DESCRIBE));
        }

        @Override
        public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
            return false;
        }
    }
}
