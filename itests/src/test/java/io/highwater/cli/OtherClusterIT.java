package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.client.ClusterConnection;
import io.highwater.itests.rig.Ports;
import io.highwater.testkit.HighwaterTestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An advertised address, such as localhost, leads to another cluster from the machine of the command. */
@Tag("long")
@Tag("portable")
class OtherClusterIT {
    private static HighwaterTestCluster meant;
    private static HighwaterTestCluster other;

    @BeforeAll
    static void start() {
        other = HighwaterTestCluster.builder()
                .config("highwater.http.port", "0")
                .start();
        other.createTopic("foreign", 1);
        meant = HighwaterTestCluster.builder()
                .config("highwater.http.port", "0")
                .config(1, "highwater.http.port", Ports.free(1).get(0).toString())
                .start();
        meant.createTopic("own", 1);
        meant.addBroker(Map.of("advertised.listeners", "PLAINTEXT://" + other.bootstrapServers()));
    }

    @AfterAll
    static void stop() {
        meant.close();
        other.close();
    }

    /** The command takes the brokers in random order. */
    @Test
    void aCommandForMovesNeverUsesIt() {
        for (int run = 0; run < 10; run++) {
            CommandRun answer = CommandRun.of(
                    "can-stop", "1", "--bootstrap-server", meant.broker(1).address());

            assertThat(answer.out() + answer.err()).contains("own-0").doesNotContain("foreign");
        }
    }

    /** Kafka's clients choose their brokers themselves, so one wrong address is enough. */
    @ParameterizedTest
    @CsvSource({"rebuild-index --execute, 1", "verify, 3", "verify --json, 3", "doctor, 1"})
    void aCommandWithKafkasClientsRefusesToBegin(String command, int exitCode, @TempDir Path store) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(List.of("--bootstrap-server", meant.broker(1).address()));
        if (command.startsWith("rebuild-index")) {
            words.addAll(List.of("--set", "highwater.tiered.store=file:" + store));
        }

        CommandRun answer = CommandRun.of(words.toArray(String[]::new));

        assertThat(answer.out() + answer.err())
                .contains("The address of broker 2 leads to another cluster")
                .doesNotContain("foreign");
        assertThat(answer.exitCode()).isEqualTo(exitCode);
    }

    @Test
    void whyTellsItsHttpPortFromOneOfAnyNodeThatIsMeant() throws Exception {
        String id = ClusterConnection.of(meant.broker(1).address(), null)
                .describe(List.of())
                .id();

        assertThat(http(other, 1).isOfAnotherCluster(id)).isTrue();
        assertThat(http(meant, 1).isOfAnotherCluster(id)).isFalse();
        assertThat(http(meant, 2).isOfAnotherCluster(id)).isFalse();
    }

    @Test
    void whyStillFailsForATopicThatDoesNotExist() {
        CommandRun answer = CommandRun.of(
                "why", "topic", "missing", "--bootstrap-server", meant.broker(1).address());

        assertThat(answer.err()).contains("there is no topic missing");
        assertThat(answer.exitCode()).isEqualTo(1);
    }

    private static BrokerHttp http(HighwaterTestCluster cluster, int broker) throws WrongUsageException {
        return new BrokerHttp("http://127.0.0.1:" + cluster.broker(broker).httpPort(), ClusterConnection.of(Map.of()));
    }
}
