package io.highwater.itests.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.OwnThread;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker turns clients away before they reach a partition or a group, and knows why. */
@Tag("long")
class RefusedClientsIT {
    @TempDir
    Path directory;

    @Test
    @Tag("portable")
    @HighwaterCluster(config = {"highwater.http.port=0", "offsets.topic.replication.factor=2"})
    void theTopicOfGroupsCannotBeCreated(HighwaterTestCluster cluster) {
        try (Stage stage = new Stage(cluster, directory, "orders")) {
            stage.createTopic();
            stage.java("classic", "a");

            String cause =
                    "! The topic __consumer_offsets cannot be created, so no group can join or commit: Unable to";
            Stage.eventually()
                    .untilAsserted(() -> assertThat(stage.whyCluster()).contains(cause, "It is in trouble"));
            assertThat(stage.why("group").out()).contains(cause);
            assertThat(stage.why("topic").out()).contains(cause).doesNotContain("no check finds");
        }
    }

    @Test
    @Tag("portable")
    @HighwaterCluster(config = {"highwater.http.port=0", "transaction.state.log.replication.factor=2"})
    void theTopicOfTransactionsCannotBeCreated(HighwaterTestCluster cluster) {
        var producer = Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", "teller"));
        try (Stage stage = new Stage(cluster, directory, "orders")) {
            var unused = OwnThread.run(producer::initTransactions);

            Stage.eventually()
                    .untilAsserted(() -> assertThat(stage.whyCluster())
                            .contains(
                                    "! The topic __transaction_state cannot be created, so no transaction can begin"));
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "max.connections.per.ip, 'max.connections.per.ip=20 are open from this address'",
        "max.connections, 'wait, because max.connections are open'"
    })
    void aLimitOfConnectionsIsReached(String setting, String sentence) throws IOException {
        int max = 20;
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                        .config("highwater.http.port", "0")
                        .config(setting, Integer.toString(max))
                        .start();
                Stage stage = new Stage(cluster, directory, "orders")) {
            assertThat(stage.whyCluster()).contains("No trouble was found");
            URI address = URI.create("kafka://" + cluster.broker(1).address());

            for (int i = 0; i <= max; i++) {
                Socket socket = new Socket(address.getHost(), address.getPort());
                stage.atEnd(() -> Utils.closeQuietly(socket, "a socket"));
            }

            Stage.eventually()
                    .untilAsserted(() -> assertThat(stage.whyCluster()).contains(sentence));
        }
    }
}
