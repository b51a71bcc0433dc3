package io.highwater.itests.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes in settings whose cause the node or the command knows. */
@Tag("long")
class WrongSetUpIT {
    @TempDir
    Path directory;

    @Test
    @SuppressWarnings("try") // producers connect by themselves
    void anExpiredCertificateAndTheControllersPortAreNamed() throws Exception {
        List<Integer> ports = Ports.free(4);
        String plain = "127.0.0.1:" + ports.get(0);
        String controller = "127.0.0.1:" + ports.get(1);
        String tls = "127.0.0.1:" + ports.get(2);
        TestCertificate expired = new TestCertificates(directory).expired("broker");
        Map<String, String> settings = new HashMap<>(expired.pemSettings());
        settings.putAll(Map.of(
                "log.dirs",
                directory.resolve("data").toString(),
                "listeners",
                "PLAINTEXT://" + plain + ",CONTROLLER://" + controller + ",SSL://" + tls,
                "advertised.listeners",
                "PLAINTEXT://" + controller + ",SSL://" + tls,
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL",
                "highwater.http.port",
                ports.get(3).toString()));
        BrokerConfig config = BrokerConfig.load(null, settings);
        assertThat(config.warnings()).anyMatch(each -> each.contains("the port of this node's controller"));
        Map<String, String> secured = new HashMap<>(expired.trustSettings());
        secured.put("security.protocol", "SSL");

        Broker broker = Broker.start(config, "a test", new StopRequest());
        try (var trusting = Clients.producer(tls, secured);
                var misled = Clients.producer(controller, Map.of())) {
            Stage.eventually()
                    .untilAsserted(() -> assertThat(CommandRun.of("why", "--url", "http://127.0.0.1:" + ports.get(3))
                                    .out())
                            .containsPattern("! On broker 1, the certificate .* of listener SSL expired on ")
                            .containsPattern("TLS_FAILED.* The certificate .* expired on ")
                            .contains("CLIENT_ON_CONTROLLER_PORT")
                            .doesNotContain("must trust"));
            assertThat(CommandRun.of("why", "--bootstrap-server", plain).out())
                    .contains("! Broker 1 advertises " + controller + ", but that is the port of a controller");
            assertThat(CommandRun.of("why", "--bootstrap-server", controller).err())
                    .contains("that is the port of a controller")
                    .hasLineCount(1);
        } finally {
            broker.stop();
        }
    }

    @Test
    void aRefusedRenewalIsNamedAndCountedUntilItIsCorrected() throws Exception {
        List<Integer> ports = Ports.free(4);
        TestCertificates authority = new TestCertificates(directory);
        TestCertificate own = authority.issue("broker");
        Map<String, String> settings = new HashMap<>(own.pemSettings());
        settings.put("log.dirs", directory.resolve("data").toString());
        settings.put(
                "listeners",
                "PLAINTEXT://127.0.0.1:" + ports.get(0) + ",CONTROLLER://127.0.0.1:" + ports.get(1)
                        + ",SSL://127.0.0.1:" + ports.get(2));
        settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL");
        settings.put("highwater.http.port", ports.get(3).toString());
        String url = "http://127.0.0.1:" + ports.get(3);

        Broker broker = Broker.start(BrokerConfig.load(null, settings), "a test", new StopRequest());
        try {
            Files.move(authority.issue("other").pem(), own.pem(), StandardCopyOption.ATOMIC_MOVE);
            Stage.eventually()
                    .untilAsserted(
                            () -> assertThat(CommandRun.of("why", "--url", url).out())
                                    .contains("! Broker 1 has refused the renewal of the certificates of listener SSL.")
                                    .contains("DistinguishedName"));
            Stage.eventually()
                    .untilAsserted(() ->
                            assertThat(metrics(url)).containsPattern("(?m)^highwater_certificate_refused_renewals 1"));

            Files.move(authority.endingIn("broker", 60).pem(), own.pem(), StandardCopyOption.ATOMIC_MOVE);
            Stage.eventually()
                    .untilAsserted(() ->
                            assertThat(metrics(url)).containsPattern("(?m)^highwater_certificate_refused_renewals 0"));
            assertThat(CommandRun.of("why", "--url", url).out())
                    .contains("1 broker")
                    .doesNotContain("renewal");
        } finally {
            broker.stop();
        }
    }

    private static String metrics(String url) throws IOException {
        try (InputStream in = URI.create(url + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aFileOfLibrdkafkaIsRecognized() throws IOException {
        Path file = Files.writeString(
                directory.resolve("kcat.conf"),
                "security.protocol=SASL_PLAINTEXT\nsasl.mechanisms=PLAIN\nsasl.username=a\nsasl.password=b\n");

        CommandRun run = CommandRun.of(
                "why", "--bootstrap-server", "127.0.0.1:" + Ports.free(1).get(0), "--command-config", file.toString());

        assertThat(run.err()).contains("librdkafka", "sasl.jaas.config instead of sasl.username");
    }

    @Test
    void aFileWithOnlyTheStoreIsEnoughToListBackups() throws IOException {
        Path store = directory.resolve("store");
        Files.createDirectories(store.resolve(".uploads"));
        Path file = Files.writeString(directory.resolve("store.properties"), "highwater.backup.store=" + store.toUri());

        CommandRun run = CommandRun.of("backup", "list", "-c", file.toString());

        assertThat(run.out()).as(run.err()).contains("There is no complete backup");
    }
}
