package io.highwater.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.highwater.cli.local.ClusterFolder;
import io.highwater.cli.records.Shell;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A socket of the test stands for the default address, and idle processes stand for nodes. */
@DisabledOnOs(OS.WINDOWS)
class DefaultClusterTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream said = new ByteArrayOutputStream();
    private final List<Process> nodes = new ArrayList<>();
    private ServerSocket usual;
    private String address;
    private DefaultCluster cluster;

    @BeforeEach
    void listen() throws IOException {
        usual = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        address = ClusterFolder.HOST + ":" + usual.getLocalPort();
        PrintStream err = new PrintStream(said, true, UTF_8);
        cluster = new DefaultCluster(
                usual.getLocalPort(),
                List.of(directory + "/demo", directory + "/own"),
                new Shell(InputStream.nullInputStream(), System.out, err, "", stop -> {}));
    }

    @AfterEach
    void end() throws IOException {
        usual.close();
        nodes.forEach(Process::destroyForcibly);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void theFirstThatRunsIsUsedButNoChangeChoosesBetweenTwo(int running) throws Exception {
        if ((running & 1) == 0) {
            usual.close();
        }
        folder("demo", 100, (running & 2) != 0);
        folder("own", 200, (running & 4) != 0);
        String first = List.of(address, "127.0.0.1:100", "127.0.0.1:200")
                .get(running == 0 ? 0 : Integer.numberOfTrailingZeros(running));

        assertThat(cluster.choose(false, false)).isEqualTo(first);
        assertThat(said.toString(UTF_8)).contains("ing " + first + " (");
        if (Integer.bitCount(running) > 1) {
            assertThatThrownBy(() -> cluster.choose(true, false)).hasMessageContainingAll("--bootstrap-server", first);
        } else {
            assertThat(cluster.choose(true, false)).isEqualTo(first);
        }
    }

    @Test
    void aClusterAtTheDefaultAddressCountsOnceWithAllItsBrokers() throws Exception {
        ClusterFolder own = folder("own", usual.getLocalPort(), true);
        run(Files.createDirectory(own.node(2)));

        assertThat(cluster.choose(true, false)).isEqualTo(address + "," + own.address(2));
    }

    @ParameterizedTest
    @CsvSource({
        "produce t, true",
        "consume t, false",
        "consume t --group g, true",
        "drain 1, true",
        "drain --status, false",
        "balance --cancel, true",
        "balance --dry-run, false",
        "can-stop 1, false",
        "backup, false",
        "restore --finish, true"
    })
    void aCommandKnowsWhetherItChangesSomething(String line, boolean changes) throws Exception {
        folder("demo", 100, true);
        Command command = Commands.parse(List.of((line + " --command-config " + brokenClient()).split(" ", -1)));

        Throwable failure = catchThrowable(() -> command.execute(cluster.shell(), cluster));

        assertThat(failure instanceof WrongUsageException).as("%s", failure).isEqualTo(changes);
        if (changes) {
            assertThat(failure).hasMessageContaining("2 clusters run");
        } else {
            assertThat(said.toString(UTF_8)).contains("using " + address);
        }
    }

    /** The settings of a client that Kafka cannot create, so that a command ends when it has chosen its cluster. */
    private Path brokenClient() throws IOException {
        return Files.writeString(directory.resolve("client"), "metric.reporters=none\n");
    }

    /** In the result, * stands for the given words. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        topics --list                                            | --bootstrap-server DEFAULT *
        topics --create --topic list                             | refused
        topics                                                   | *
        topics --create --help                                   | *
        topics --create --bootstrap-server=a:1                   | *
        topics --create -bootstrap a:1                           | *
        topics --create --command-config FILE                    | --bootstrap-server a:1 *
        console-producer --producer.config=FILE                  | --bootstrap-server a:1 *
        producer-perf-test --producer-props bootstrap.servers=b:2 | --bootstrap-server b:2 *
        configs --alter --bootstrap-controller a:1               | *
        consumer-groups --reset-offsets --dry-run                | --bootstrap-server DEFAULT *
        consumer-groups --reset-offsets --execute                | refused
        reassign-partitions --verify                             | refused
        console-consumer --topic t                               | refused
        cluster cluster-id                                       | * --bootstrap-server DEFAULT
        cluster unregister -b a:1                                | *
        metadata-quorum describe --status                        | --bootstrap-server DEFAULT *
        transactions abort --topic list                          | refused
        dump-log --files a                                       | *
        """)
    void aToolGetsAnAddressOnlyIfItLacksOne(String line, String result) throws Exception {
        folder("demo", 100, true);
        Path file = Files.writeString(directory.resolve("client"), "bootstrap.servers=a:1\n");
        List<String> words = Stream.of(line.split(" ", -1))
                .map(word -> word.replace("FILE", file.toString()))
                .toList();
        ToolLine tool = new ToolLine("kafka-" + words.get(0), words.subList(1, words.size()));

        if (result.equals("refused")) {
            assertThatThrownBy(() -> tool.withAddress(cluster)).hasMessageContaining("2 clusters run");
        } else {
            assertThat(String.join(" ", tool.withAddress(cluster)))
                    .isEqualTo(result.replace("DEFAULT", address).replace("*", String.join(" ", tool.words())));
        }
    }

    private ClusterFolder folder(String name, int port, boolean runs) throws IOException {
        ClusterFolder folder = ClusterFolder.create(directory.resolve(name), 2, port, "secure=no");
        Path node = Files.createDirectory(folder.node(1));
        if (runs) {
            run(node);
        }
        return folder;
    }

    private void run(Path node) throws IOException {
        Process idle = new ProcessBuilder("sh", "-c", "read line", "sh", "-c", node + "/server.properties").start();
        nodes.add(idle);
        Files.writeString(node.resolve("pid"), idle.pid() + "\n");
    }
}
