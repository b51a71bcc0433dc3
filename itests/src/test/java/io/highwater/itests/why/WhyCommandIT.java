package io.highwater.itests.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.cli.CommandRun;
import io.highwater.itests.console.Http;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code highwater why} with hostile names, with wrong usage, and against brokers that want a login. */
@Tag("long")
@Tag("portable")
class WhyCommandIT {
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    @TempDir
    Path directory;

    @Test
    @HighwaterCluster(config = "highwater.http.port=0")
    void theTextOfClientsStaysText(HighwaterTestCluster cluster) {
        cluster.createTopic("orders", 1);
        try (Stage stage = new Stage(cluster, directory, "--a/../b?c=d&e;f+ \u001b[2J\n\"ü")) {
            String clientId = "c\u001b]0;x\u0007\r\n! forged";
            stage.atEnd(
                    new JavaMember(cluster.bootstrapServers(), "classic", stage.name, "orders", clientId, Map.of())
                            ::close);

            stage.awaitCause("MEMBER_JOINED", "joined");

            String printed = stage.why("group").out().replace(System.lineSeparator(), "\n");
            assertThat(printed)
                    .contains("Group \"--a/../b?c=d&e;f+ \\u001b[2J\\u000a\\\"ü\"")
                    .contains("member \"c\\u001b]0;x\\u0007\\u000d\\u000a! forged\"")
                    .doesNotContain("\u001b", "\u0007", "\r");
            JsonObject event = stage.awaitEvent("MEMBER_JOINED");
            assertThat(event.getString("group")).isEqualTo(stage.name);
            assertThat(why("http", cluster, "group", "other\u001b").err())
                    .isEqualToIgnoringNewLines("highwater: there is no group other\\u001b");
        }
    }

    @Test
    @HighwaterCluster(config = "highwater.http.port=0")
    void theExitCodeShowsTroubleOnlyIfAskedFor(HighwaterTestCluster cluster) {
        String url = "--url=" + url("http", cluster);
        cluster.createTopic("healthy", 1);
        TestBroker other = cluster.addBroker();
        cluster.createTopic("lost", List.of(List.of(other.id())), Map.of());
        assertThat(CommandRun.of("why", "--exit-code", "topic", "healthy", url).exitCode())
                .isZero();

        other.stop();
        cluster.awaitFenced(other.id(), true);

        assertThat(CommandRun.of("why", "topic", "lost", url).exitCode()).isZero();
        assertThat(CommandRun.of("why", "--exit-code", "topic", "lost", url).exitCode())
                .isEqualTo(3);
    }

    @Test
    void wrongUsageIsRefused() {
        for (List<String> words : List.of(
                List.of("why", "orders"),
                List.of("why", "group"),
                List.of("why", "broker", "1"),
                List.of("why", "group", "g", "--url"),
                List.of("why", "group", "g", "--url", "localhost:9404"),
                List.of("why", "group", "g", "--url", "http://127.0.0.1:1/#groups"),
                List.of("why", "group", "g", "--bootstrap-server", "localhost:9092", "--url", "http://a:1"))) {
            CommandRun run = CommandRun.of(words.toArray(String[]::new));

            assertThat(run.exitCode()).as("%s", words).isEqualTo(2);
            assertThat(run.err()).startsWith("highwater: ").hasLineCount(1);
        }
    }

    @Test
    @HighwaterCluster(config = "highwater.http.port=0")
    void aWrongUrlGetsAHintThatFits(HighwaterTestCluster cluster) {
        Map.of(
                        "http://" + cluster.bootstrapServers(),
                        "not that for Kafka clients",
                        url("https", cluster),
                        "--url begins with http://",
                        url("http", cluster) + "/api/why",
                        "try --url without /api/why")
                .forEach((url, hint) -> assertThat(
                                CommandRun.of("why", "group", "g", "--url", url).err())
                        .contains(hint));
    }

    @Test
    void aBrokerWithTlsAndTokenAnswersOnlyWithBoth() throws IOException {
        TestCertificates certificates = new TestCertificates(directory);
        TestCertificate own = certificates.issue("broker");
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .config("highwater.http.port", "0")
                .config("highwater.http.token", "a-token-for-this-test")
                .config("highwater.http.tls.certificate", own.pem().toString())
                .config("highwater.http.tls.key", own.pem().toString())
                .start()) {
            cluster.createTopic("orders", 2);
            String trust = "ssl.truststore.type=PEM\nssl.truststore.location="
                    + certificates.authority().toString().replace("\\", "\\\\") + "\n";

            assertThat(why("https", cluster, "topic", "orders").err()).contains("ssl.truststore");
            assertThat(withFile("https", cluster, trust).err()).contains("highwater.http.token");
            assertThat(withFile("https", cluster, trust + "highwater.http.token=a-token-for-this-test")
                            .out())
                    .startsWith(
                            "Topic \"orders\" has 2 partitions, and no check finds anything that keeps it from being"
                                    + " written or read. No group reads it. Brokers do not see errors inside clients, or clients that do not reach them.");
        }
    }

    @Test
    @HighwaterCluster(
            config = {
                "highwater.http.port=0",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:ANONYMOUS;User:broker",
                "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN",
                "sasl.mechanism.inter.broker.protocol=PLAIN",
                "listener.name.plaintext.plain.sasl.jaas.config=" + PLAIN
                        + " username=broker password=hidden user_broker=hidden user_guest=open;"
            })
    void withAnAuthorizerAUserNeedsTheRightToDescribeTheCluster(HighwaterTestCluster cluster) throws IOException {
        String login = "sasl.jaas.config=" + PLAIN;

        CommandRun refused = withFile("http", cluster, login + " username=guest password=open;");
        CommandRun allowed = withFile("http", cluster, login + " username=broker password=hidden;");

        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("guest");
        assertThat(allowed.err()).contains("there is no topic orders");
    }

    @Test
    @HighwaterCluster(config = {"highwater.http.port=0", "highwater.http.token=a-token-for-this-test"})
    void whoHasNoLoginGetsOnlyTheCauseOfACondition(HighwaterTestCluster cluster) {
        cluster.broker(1).hangDisk();

        Stage.eventually()
                .untilAsserted(() -> assertThat(Http.get(cluster.broker(1), "/readyz?verbose")
                                .body()
                                .lines()
                                .skip(1))
                        .containsExactly("DISK_STALLED"));
    }

    private CommandRun withFile(String scheme, HighwaterTestCluster cluster, String settings) throws IOException {
        Path file = Files.writeString(directory.resolve("client.properties"), settings);
        return CommandRun.of(
                "why", "topic", "orders", "--url", url(scheme, cluster), "--command-config", file.toString());
    }

    private static CommandRun why(String scheme, HighwaterTestCluster cluster, String kind, String name) {
        return CommandRun.of("why", kind, name, "--url", url(scheme, cluster));
    }

    private static String url(String scheme, HighwaterTestCluster cluster) {
        return scheme + "://127.0.0.1:" + cluster.broker(1).httpPort();
    }
}
