package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.peer.HttpTicketField;
import io.highwater.broker.security.HttpTickets;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.cli.client.BrokerConnections;
import io.highwater.cli.client.ClusterConnection;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Real logins at a broker that has only environment variables. Needs MIT's KDC: krb5-kdc and krb5-admin-server. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class InstalledBrokerTest {
    private static final String KERBEROS_FILE = "java.security.krb5.conf";
    private static final int FIRST_PORT = 22_100;
    private static final int LAST_PORT = 22_400;

    @TempDir
    Path directory;

    private int nextPort = FIRST_PORT;

    @AfterEach
    void forgetTheRealm() {
        System.clearProperty(KERBEROS_FILE);
    }

    @Test
    void bitnamisUsersLogInOverTlsWithItsPemFiles() throws Exception {
        Installation installation = Installation.in(directory);
        TestCertificate certificate = new TestCertificates(directory).forHost("broker", "localhost");
        Path certs = Files.createDirectories(directory.resolve("mounted/certs"));
        String pem = Files.readString(certificate.pem());
        Files.writeString(certs.resolve("kafka.keystore.pem"), pem.replaceAll("-+BEGIN PRIVATE KEY-+[^-]*.*", ""));
        Files.writeString(certs.resolve("kafka.keystore.key"), pem.replaceAll("-+BEGIN CERTIFICATE-+[^-]*.*", ""));
        Files.copy(certificate.trusted(), certs.resolve("kafka.truststore.pem"));
        int port = freePort();
        List<String> variables = node(port, "SASL_SSL", "SASL_PLAINTEXT");
        variables.addAll(List.of(
                "KAFKA_MOUNTED_CONF_DIR=" + installation.path("mounted"),
                "KAFKA_TLS_TYPE=PEM",
                "KAFKA_KRAFT_CLUSTER_ID=abcdefghijklmnopqrstuv",
                "KAFKA_CLIENT_USERS=first,app@example",
                "KAFKA_CLIENT_PASSWORDS=one,t=w\\o",
                "KAFKA_CONTROLLER_PASSWORD=three",
                "KAFKA_INTER_BROKER_PASSWORD=four",
                "KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL=PLAIN",
                "KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN"));
        Map<String, String> tls = new HashMap<>(certificate.trustSettings());
        tls.put("security.protocol", "SASL_SSL");
        String module = "org.apache.kafka.common.security.%sLoginModule required username='%s' password='%s';";

        try (Script broker = installation.startBroker(variables)) {
            broker.awaitOutput("serves after");

            writeAndRead(port, tls, "PLAIN", module.formatted("plain.Plain", "app@example", "t=w\\\\o"));
            writeAndRead(port, tls, "SCRAM-SHA-512", module.formatted("scram.Scram", "app@example", "t=w\\\\o"));
            assertThatThrownBy(
                            () -> writeAndRead(port, tls, "PLAIN", module.formatted("plain.Plain", "user", "bitnami")))
                    .hasRootCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    @Test
    @SuppressWarnings("BanJNDI") // the address is that of our own broker
    void aClientLogsInWithKerberosWhileJmxIsOpen() throws Exception {
        Installation installation = Installation.in(directory);
        Files.writeString(
                directory.resolve("jaas.conf"),
                "KafkaServer { " + keytabLogin(installation.path("keytab"), "kafka/localhost") + " };");
        int port = freePort();
        int jmxPort = freePort();
        int httpPort = freePort();
        List<String> variables = node(port, "SASL_PLAINTEXT", "PLAINTEXT");
        variables.addAll(List.of(
                "KAFKA_CFG_SASL_ENABLED_MECHANISMS=GSSAPI",
                "KAFKA_CFG_SASL_KERBEROS_SERVICE_NAME=kafka",
                "KAFKA_CFG_HIGHWATER_HTTP_PORT=" + httpPort,
                "JMX_PORT=" + jmxPort,
                "KAFKA_JMX_HOSTNAME=127.0.0.1",
                "KAFKA_OPTS=-Dcom.sun.management.jmxremote.host=127.0.0.1 -Djava.security.auth.login.config="
                        + installation.path("jaas.conf") + " -D" + KERBEROS_FILE + "="
                        + installation.path("krb5.conf")));

        try (Script kdc = startKdc()) {
            kdc.awaitOutput("commencing operation");
            try (Script broker = installation.startBroker(variables)) {
                broker.awaitOutput("serves after");

                writeAndRead(
                        port,
                        Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.kerberos.service.name", "kafka"),
                        "GSSAPI",
                        keytabLogin(directory + "/keytab", "app"));

                assertThat(kdc.output()).contains("app@EXAMPLE.TEST for kafka/localhost@EXAMPLE.TEST");
                assertOnlyATicketOpensHttp(port, httpPort);
                try (JMXConnector jmx = JMXConnectorFactory.connect(
                        new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + jmxPort + "/jmxrmi"))) {
                    assertThat(jmx.getMBeanServerConnection().getDomains()).contains("java.lang");
                }
            }
        }
    }

    private void assertOnlyATicketOpensHttp(int port, int httpPort) throws Exception {
        ClusterConnection client = ClusterConnection.of(Map.of(
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.kerberos.service.name", "kafka",
                "sasl.jaas.config", keytabLogin(directory + "/keytab", "app")));
        HttpRequest.Builder scrape = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + "/metrics"));
        HttpClient http = HttpClient.newHttpClient();
        assertThat(http.send(scrape.build(), BodyHandlers.discarding()).statusCode())
                .isEqualTo(401);

        try (BrokerConnections brokers = client.brokers("app")) {
            String ticket = HttpTicketField.read(brokers.send(
                    new Node(0, "localhost", port), new DescribeClusterRequest.Builder(HttpTicketField.request())));
            scrape.header("Authorization", HttpTickets.header(ticket));
        }

        assertThat(http.send(scrape.build(), BodyHandlers.discarding()).statusCode())
                .isEqualTo(200);
    }

    private List<String> node(int port, String protocol, String controllerProtocol) throws IOException {
        return new ArrayList<>(List.of(
                "KAFKA_CFG_NODE_ID=0",
                "KAFKA_CFG_PROCESS_ROLES=controller,broker",
                "KAFKA_CFG_LISTENERS=%s://localhost:%d,CONTROLLER://localhost:%d".formatted(protocol, port, freePort()),
                "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=%s:%s,CONTROLLER:%s"
                        .formatted(protocol, protocol, controllerProtocol),
                "KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER",
                "KAFKA_CFG_INTER_BROKER_LISTENER_NAME=" + protocol));
    }

    private Script startKdc() throws Exception {
        Path file = Files.writeString(directory.resolve("krb5.conf"), """
    [libdefaults]
    default_realm = EXAMPLE.TEST
    dns_lookup_kdc = false
    dns_canonicalize_hostname = false
    udp_preference_limit = 1
    [logging]
    kdc = STDERR
    [realms]
    EXAMPLE.TEST = {
      kdc = 127.0.0.1:%1$d
      kdc_listen = 127.0.0.1:%1$d
      kdc_tcp_listen = 127.0.0.1:%1$d
      database_name = %2$s/principals
      key_stash_file = %2$s/stash
    }
    """.formatted(freePort(), directory));
        System.setProperty(KERBEROS_FILE, file.toString());
        List<String> variables = List.of("KRB5_CONFIG=" + file, "KRB5_KDC_PROFILE=" + file);
        Script.start(directory, variables, "kdb5_util", "create", "-s", "-P", UUID.randomUUID())
                .endsWith(0);
        for (String principal : List.of("kafka/localhost", "app")) {
            Script.start(directory, variables, "kadmin.local", "addprinc", "-randkey", principal)
                    .endsWith(0);
            Script.start(directory, variables, "kadmin.local", "ktadd", "-k", "keytab", principal)
                    .endsWith(0);
        }
        return Script.start(directory, variables, "krb5kdc", "-n");
    }

    private static String keytabLogin(String keytab, String principal) {
        return "com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true useKeyTab=true"
                + " storeKey=true keyTab=\"%s\" principal=\"%s\";".formatted(keytab, principal);
    }

    private static void writeAndRead(int port, Map<String, String> security, String mechanism, String login)
            throws Exception {
        Map<String, Object> settings = new HashMap<>(security);
        settings.putAll(Map.of(
                "bootstrap.servers",
                "localhost:" + port,
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                login,
                "group.id",
                mechanism,
                "auto.offset.reset",
                "earliest"));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>(mechanism, "hello")).get();
            consumer.subscribe(List.of(mechanism));
            assertThat(consumer.poll(Duration.ofMinutes(1)))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("hello");
        }
    }

    /** Below the ports of outgoing connections, so that it stays free. */
    private int freePort() throws IOException {
        while (true) {
            try (ServerSocket socket = new ServerSocket(nextPort++, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException e) {
                if (nextPort > LAST_PORT) {
                    throw e;
                }
            }
        }
    }
}
