package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.net.LogLines;
import io.highwater.broker.security.ListenerStores;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.BindException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Settings that an admin client changes reach the parts of a running node. */
class DynamicSettingsTest {
    private static final ConfigResource NODE = new ConfigResource(ConfigResource.Type.BROKER, "1");
    private static final ConfigResource GROUP = new ConfigResource(ConfigResource.Type.GROUP, "g");
    private static final String LISTENERS = "PLAINTEXT://127.0.0.1:0,LOGIN://127.0.0.1:0,CONTROLLER://127.0.0.1:0";
    private static final String JAAS = "listener.name.login.plain.sasl.jaas.config";
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    @TempDir
    static Path directory;

    private static Broker broker;
    private static Admin admin;

    /** Has a setting of its own, which must be a number. */
    public static final class TunableAuthorizer extends StandardAuthorizer implements Reconfigurable {
        static volatile String level = "none";

        @Override
        public Set<String> reconfigurableConfigs() {
            return Set.of("tunable.level");
        }

        @Override
        public void validateReconfiguration(Map<String, ?> configs) {
            if (!String.valueOf(configs.get("tunable.level")).matches("\\d+")) {
                throw new ConfigException("the level is no number");
            }
        }

        @Override
        public void reconfigure(Map<String, ?> configs) {
            level = String.valueOf(configs.get("tunable.level"));
        }
    }

    @BeforeAll
    static void start() throws IOException {
        Map<String, String> settings = new HashMap<>();
        settings.put("listeners", LISTENERS);
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:PLAINTEXT,TLS:SSL");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put(JAAS, PLAIN + "user_app=\"old\";");
        settings.put("authorizer.class.name", TunableAuthorizer.class.getName());
        settings.put("allow.everyone.if.no.acl.found", "true");
        settings.put("config.providers", "file");
        settings.put("config.providers.file.class", FileConfigProvider.class.getName());
        settings.put("highwater.http.port", "0");
        settings.put("log.dirs", directory.resolve("data").toString());
        broker = Broker.start(BrokerConfig.load(null, settings), "a test", new StopRequest());
        admin = Admin.create(Map.of("bootstrap.servers", address(broker, "PLAINTEXT")));
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.stop();
    }

    @Test
    void anAddedListenerOpensAgainAfterARestartAndClosesWhenItIsRemoved() throws Exception {
        int port;
        try (ServerSocket taken = takePort()) {
            port = taken.getLocalPort();
            assertThatThrownBy(() -> set(admin, NODE, "listeners", LISTENERS + ",EXTRA://127.0.0.1:" + port))
                    .hasMessageContaining("cannot listen on EXTRA");
        }
        set(admin, NODE, "listeners", LISTENERS + ",EXTRA://127.0.0.1:" + port);
        await().until(() -> isOpen(port));

        stop();
        start();
        assertThat(isOpen(port)).isTrue();

        change(admin, NODE, AlterConfigOp.OpType.SUBTRACT, "listeners", "EXTRA://127.0.0.1:" + port);
        await().until(() -> !isOpen(port));
    }

    @Test
    void aStoredListenerWhosePortIsTakenStopsNeitherTheStartNorItsRemoval() throws Exception {
        int port;
        try (ServerSocket free = takePort()) {
            port = free.getLocalPort();
        }
        set(admin, NODE, "listeners", LISTENERS + ",EXTRA://127.0.0.1:" + port);
        stop();

        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            start();
            assertThat(describe(admin, NODE).get("listeners").value()).endsWith(":" + taken.getLocalPort());
            set(admin, NODE, "listeners", LISTENERS);
            await().until(() ->
                    LISTENERS.equals(describe(admin, NODE).get("listeners").value()));
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Kafka's variables end a path at the colon of its drive")
    void aTlsListenerWithStoresFromAProviderOpensAndFollowsItsProtocols() throws Exception {
        TestCertificate certificate = new TestCertificates(directory).issue("broker");
        Properties stores = new Properties();
        stores.putAll(certificate.pkcs12Settings());
        Path file = directory.resolve("stores");
        try (OutputStream out = Files.newOutputStream(file)) {
            stores.store(out, null);
        }
        for (String name : stores.stringPropertyNames()) {
            set(admin, NODE, "listener.name.tls." + name, "${file:" + file + ":" + name + "}");
            await().until(() -> describe(admin, NODE).get("listener.name.tls." + name) != null);
        }
        int port;
        try (ServerSocket free = takePort()) {
            port = free.getLocalPort();
        }
        SSLContext client = SSLContext.getInstance("TLS");
        client.init(
                null,
                new TrustManager[] {
                    ListenerStores.read(BrokerConfig.load(null, certificate.trustSettings()), "TLS")
                            .trustManager()
                },
                null);

        set(admin, NODE, "listeners", LISTENERS + ",TLS://127.0.0.1:" + port);
        await().ignoreExceptions().until(() -> protocol(client, port).equals("TLSv1.3"));
        set(admin, NODE, "listener.name.tls.ssl.enabled.protocols", "TLSv1.2");
        await().ignoreExceptions().until(() -> protocol(client, port).equals("TLSv1.2"));
        set(admin, NODE, "listeners", LISTENERS);
        await().until(() -> !isOpen(port));
    }

    private static String protocol(SSLContext client, int port) throws IOException {
        try (SSLSocket socket =
                (SSLSocket) client.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
            return socket.getSession().getProtocol();
        }
    }

    @Test
    void anAdvertisedListenerCannotBeRemoved() {
        assertThatThrownBy(() -> set(admin, NODE, "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0"))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("advertised listener LOGIN");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Kafka's variables end a path at the colon of its drive")
    void aPasswordFromAProviderReplacesTheOldOneAtTheListenerAndOverHttp() throws Exception {
        Path secrets = Files.writeString(directory.resolve("secrets"), "app=new");
        assertThatThrownBy(() -> set(admin, NODE, JAAS, "nonsense")).hasMessageContaining("cannot be secured");

        set(admin, NODE, JAAS, PLAIN + "user_app=\"${file:" + secrets + ":app}\";");

        await().until(() -> httpStatus("new") == 200);
        assertThat(httpStatus("old")).isEqualTo(401);
        logIn("new");
        assertThatThrownBy(() -> logIn("old")).hasCauseInstanceOf(SaslAuthenticationException.class);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Kafka's variables end a path at the colon of its drive")
    void aListenerStaysClosedUntilItsStoredPasswordsLoad() throws Exception {
        Path secrets = Files.writeString(directory.resolve("late"), "app=late");
        set(admin, NODE, JAAS, PLAIN + "user_app=\"${file:" + secrets + ":app}\";");
        stop();
        Files.delete(secrets);
        FutureTask<Boolean> started = new FutureTask<>(() -> {
            start();
            return true;
        });

        try (LogLines log = new LogLines(BrokerListeners.class.getName())) {
            new Thread(started).start();
            await().until(() -> started.isDone() || log.lines().toString().contains(JAAS + " cannot be resolved"));
            assertThat(started).isNotDone();
        } finally {
            Files.writeString(secrets, "app=late");
            started.get();
        }

        logIn("late");
        assertThatThrownBy(() -> logIn("old")).hasCauseInstanceOf(SaslAuthenticationException.class);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Kafka's variables end a path at the colon of its drive")
    void neitherADescriptionNorAnErrorShowsWhatAProviderGave() throws Exception {
        String variable = "${file:" + Files.writeString(directory.resolve("private"), "key=sesame,open42") + ":key}";
        String name = "listener.name.unused.ssl.provider";

        set(admin, NODE, name, variable);

        await().until(() -> describe(admin, NODE).get(name) != null);
        assertThat(admin.describeConfigs(List.of(NODE), new DescribeConfigsOptions().includeSynonyms(true))
                        .all()
                        .get()
                        .toString())
                .contains(variable)
                .doesNotContain("sesame");
        for (String refused : List.of("listeners", "metric.reporters", "max.connections.per.ip.overrides")) {
            assertThatThrownBy(() -> set(admin, NODE, refused, variable))
                    .hasMessageContaining(refused)
                    .hasMessageNotContaining("sesame");
        }
    }

    @Test
    void aPluginCanRefuseAChangeAndGetsAnAcceptedOne() throws Exception {
        ConfigResource all = new ConfigResource(ConfigResource.Type.BROKER, "");
        assertThatThrownBy(() -> set(admin, all, "tunable.level", "high"))
                .hasMessageContaining("the level is no number");

        set(admin, all, "tunable.level", "123");

        await().until(() -> TunableAuthorizer.level.equals("123"));
    }

    /** Brokers of older Kafkas forward the settings of groups unchecked. */
    @Test
    void theControllerChecksForwardedSettingsOfAGroup() throws IOException {
        AbstractRequest change = new IncrementalAlterConfigsRequest.Builder(
                        List.of(GROUP),
                        Map.of(
                                GROUP,
                                List.of(new AlterConfigOp(
                                        new ConfigEntry("consumer.session.timeout.ms", "abc"),
                                        AlterConfigOp.OpType.SET))),
                        false)
                .build();
        RequestHeader inner = new RequestHeader(change.apiKey(), change.version(), "test", 1);
        AbstractRequest envelope = new EnvelopeRequest.Builder(
                        change.serializeWithHeader(inner),
                        new DefaultKafkaPrincipalBuilder(null, null).serialize(KafkaPrincipal.ANONYMOUS),
                        InetAddress.getLoopbackAddress().getAddress())
                .build();

        EnvelopeResponse response = (EnvelopeResponse) askController(envelope);

        assertThat(AbstractResponse.parseResponse(response.responseData(), inner)
                        .errorCounts())
                .containsOnlyKeys(Errors.INVALID_CONFIG);
    }

    private static AbstractResponse askController(AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "test", 2);
        byte[] bytes = Utils.toArray(request.serializeWithHeader(header));
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                Objects.requireNonNull(broker.ports().get("CONTROLLER")))) {
            socket.setSoTimeout(60_000);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(bytes.length);
            out.write(bytes);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        }
    }

    @Test
    void aDynamicQuorumHasItsFeatureLevel() throws Exception {
        assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
                .hasEntrySatisfying(
                        "kraft.version",
                        level -> assertThat(level.maxVersionLevel()).isOne());
    }

    @Test
    void aControllerDescribesChecksAndFollowsSettingsLikeABroker() throws Exception {
        Map<String, String> settings = Map.of(
                "process.roles",
                "controller",
                "listeners",
                "CONTROLLER://127.0.0.1:0",
                "highwater.http.port",
                "-1",
                "log.dirs",
                directory.resolve("controller").toString());
        Broker controller = Broker.start(BrokerConfig.load(null, settings), "a test", new StopRequest());
        try (Admin direct = Admin.create(Map.of("bootstrap.controllers", address(controller, "CONTROLLER")))) {
            List<String> secrets = List.of("listener.name.x.ssl.keystore.password", JAAS, "of.a.plugin");
            for (String secret : secrets) {
                set(direct, NODE, secret, "secret");
            }
            set(direct, NODE, "max.connections", "4000");

            await().until(() ->
                    "4000".equals(describe(direct, NODE).get("max.connections").value()));
            Config described = describe(direct, NODE);
            assertThat(described.get("num.partitions").value()).isEqualTo("1");
            assertThat(secrets).map(described::get).allMatch(entry -> entry.isSensitive() && entry.value() == null);
            ConfigResource loggers = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1");
            set(direct, loggers, "root", describe(direct, loggers).get("root").value());
            assertThatThrownBy(() -> describe(direct, new ConfigResource(ConfigResource.Type.TOPIC, "none")))
                    .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);
            assertThatThrownBy(() -> set(direct, GROUP, "consumer.session.timeout.ms", "abc"))
                    .hasCauseInstanceOf(InvalidConfigurationException.class);
            assertThatThrownBy(() -> set(
                            direct, new ConfigResource(ConfigResource.Type.BROKER, "7"), "num.replica.fetchers", "8"))
                    .as("a change for another node reaches the controller")
                    .hasMessageContaining("No node with id 7");
        } finally {
            controller.stop();
        }
    }

    private static String address(Broker node, String listener) {
        return "127.0.0.1:" + node.ports().get(listener);
    }

    private static void set(Admin client, ConfigResource resource, String name, String value) throws Exception {
        change(client, resource, AlterConfigOp.OpType.SET, name, value);
    }

    private static void change(
            Admin client, ConfigResource resource, AlterConfigOp.OpType how, String name, String value)
            throws Exception {
        client.incrementalAlterConfigs(Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(name, value), how))))
                .all()
                .get();
    }

    private static Config describe(Admin client, ConfigResource resource) throws Exception {
        return Objects.requireNonNull(
                client.describeConfigs(List.of(resource)).all().get().get(resource));
    }

    private static void logIn(String password) throws Exception {
        try (Admin client = Admin.create(Map.of(
                "bootstrap.servers",
                address(broker, "LOGIN"),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PLAIN + "username=\"app\" password=\"" + password + "\";"))) {
            client.listTopics().names().get();
        }
    }

    private static int httpStatus(String password) throws IOException {
        HttpURLConnection http =
                (HttpURLConnection) URI.create("http://" + address(broker, "highwater.http.port") + "/metrics")
                        .toURL()
                        .openConnection();
        try {
            http.setRequestProperty(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder().encodeToString(("app:" + password).getBytes(StandardCharsets.UTF_8)));
            if (http.getResponseCode() == 200) {
                // To its end, so that the scrape does not outlive the node.
                http.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
            return http.getResponseCode();
        } finally {
            http.disconnect();
        }
    }

    /** Below the ports that the system gives to clients, so that it stays free. */
    private static ServerSocket takePort() throws IOException {
        for (int port = 26_900; port < 27_000; port++) {
            try {
                return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            } catch (BindException inUse) {
                // The next one may be free.
            }
        }
        throw new BindException("no free port");
    }

    private static boolean isOpen(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }
}
