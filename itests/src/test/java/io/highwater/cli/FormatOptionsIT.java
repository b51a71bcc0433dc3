package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options of Kafka's storage tool that choose feature levels, and the warning for root. */
@Tag("long")
class FormatOptionsIT {
    private final List<Integer> ports = Ports.free(2);
    private final String address = "127.0.0.1:" + ports.get(0);

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void writeSettings() throws IOException {
        file = Files.writeString(directory.resolve("server.properties"), """
            process.roles=broker,controller
            node.id=1
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@127.0.0.1:%2$d
            listeners=PLAINTEXT://%1$s,CONTROLLER://127.0.0.1:%2$d
            highwater.http.port=-1
            log.dirs=%3$s
            """.formatted(
                        address, ports.get(1), directory.resolve("data")));
    }

    @ParameterizedTest
    @CsvSource({
        "-r 3.9, metadata.version, 21",
        "-r 4.0, metadata.version, 25",
        "-r 4.1, metadata.version, 27",
        "--release-version 4.2-IV1, metadata.version, 29",
        "-r 4.3-IV0, metadata.version, 30",
        "--feature transaction.version=1, transaction.version, 1",
        "-r 4.0 -f transaction.version=1, transaction.version, 1"
    })
    void aNodeServesWithTheLevelsThatWereNamed(String options, String feature, short level) throws Exception {
        CommandRun format = run("format", options);
        assertThat(format.exitCode()).as(format.err()).isZero();

        Broker broker = Broker.start(BrokerConfig.load(file, Map.of()), "a test", new StopRequest());
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            FinalizedVersionRange finalized = admin.describeFeatures()
                    .featureMetadata()
                    .get()
                    .finalizedFeatures()
                    .get(feature);
            Clients.writeNumbered(address, "orders", 0, 1, Map.of());

            assertThat(finalized)
                    .extracting(FinalizedVersionRange::maxVersionLevel)
                    .isEqualTo(level);
            assertThat(Clients.readAll(address, "orders", Map.of())).hasSize(1);
        } finally {
            broker.stop();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "-r 3.8, from 3.9-IV0 to",
        "-r 9.9, not 9.9",
        "-r latest, not latest",
        "-f group.version, NAME=LEVEL",
        "-f group.version=0 -f group.version=1, twice",
        "-f none=1, none",
        "-f group.version=99, 99"
    })
    void aLevelThatCannotBeUsedIsNamedAndNothingIsWritten(String options, String cause) {
        CommandRun format = run("format", options);

        assertThat(format.exitCode()).isPositive();
        assertThat(format.err()).contains(cause).hasLineCount(1);
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "format, '', unix:uid",
        "doctor, '', unix:uid",
        "format, server.properties, unix:gid",
        "doctor, server.properties, unix:gid"
    })
    void rootIsWarnedOnlyIfTheFilesShowAnotherUser(String command, String path, String owner) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root gets this warning");
        assertThat(run("doctor", "--set node.id=1").out()).doesNotContain("you are root");

        Files.setAttribute(directory.resolve(path), owner, 12_345);

        assertThat(run(command, "--set node.id=1").out()).contains("you are root", "12345");
    }

    private CommandRun run(String command, String options) {
        return CommandRun.of(Stream.concat(Stream.of(command, "-c", file.toString()), Stream.of(options.split(" ", -1)))
                .toArray(String[]::new));
    }
}
