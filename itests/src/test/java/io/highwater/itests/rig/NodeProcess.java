package io.highwater.itests.rig;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.boot.HighwaterMain;
import io.highwater.harness.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One node of a {@link ProcessCluster}: Highwater or Kafka, of any release, in a process that can be killed and paused.
 * The process runs in the node's directory, which has its settings, its output and its data.
 */
public final class NodeProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final int id;
    private final Path directory;
    private final Map<String, Integer> ports;
    private final List<String> javaOptions;
    private Program program = Program.HIGHWATER;
    private String classPath = program.classPath();
    private @Nullable ChildProcess process;
    private int consoleBytesAtStart;
    private List<String> wrapper = List.of();

    /** Begins with no settings. The first of the ports is for clients. */
    NodeProcess(int id, Path directory, Map<String, Integer> ports, List<String> javaOptions) {
        this.id = id;
        this.directory = directory.toAbsolutePath();
        this.ports = ports;
        this.javaOptions = javaOptions;
        write(settingsFile(), "");
    }

    /** Its {@code ulimit -n} from the next start on. Needs Linux. */
    public void limitOpenFiles(int files) {
        wrapper = List.of("prlimit", "--nofile=" + files);
    }

    public int id() {
        return id;
    }

    /** Of a listener, or of {@link ProcessCluster#HTTP}. */
    public int port(String listener) {
        return Objects.requireNonNull(ports.get(listener), listener);
    }

    public String address(String listener) {
        return "127.0.0.1:" + port(listener);
    }

    /** For clients. */
    public String address() {
        return address(ports.keySet().iterator().next());
    }

    public URI http(String path) {
        return URI.create("http://" + address(ProcessCluster.HTTP) + path);
    }

    /** Its first log directory. */
    public Path data() {
        return directory.resolve("data");
    }

    public Path settingsFile() {
        return directory.resolve("server.properties");
    }

    public Path consoleFile() {
        return directory.resolve("console.log");
    }

    /** Lines for server.properties, from the next start on. They replace earlier values. */
    public void addSettings(String... lines) {
        try {
            Files.write(settingsFile(), List.of(lines), APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void addSettings(Map<String, String> settings) {
        settings.forEach((name, value) -> addSettings(name + "=" + value));
    }

    /** Changes the program from the next start on. */
    public void install(Program next) {
        install(next, next.classPath());
    }

    /** The same with the absolute class path of another release. */
    public void install(Program next, String nextClassPath) {
        program = next;
        classPath = nextClassPath;
    }

    Program program() {
        return program;
    }

    /** Formats the data directory with the tool of the installed program. */
    public void format(String... options) {
        List<String> tool = program == Program.KAFKA
                ? List.of("kafka.tools.StorageTool", "format", "-t", ProcessCluster.CLUSTER_ID, "-c")
                : List.of(HighwaterMain.class.getName(), "format", "-c");
        run(tool, options);
        if (awaitExitCode() != 0) {
            throw failure("was not formatted");
        }
    }

    /** A node that does not vote needs only one file, which saves the start of a tool. */
    void formatAsBroker() {
        write(
                data().resolve("meta.properties"),
                "version=1\ncluster.id=" + ProcessCluster.CLUSTER_ID + "\nnode.id=" + id + "\ndirectory.id="
                        + Uuid.randomUuid() + "\n");
    }

    /** Does not wait until it serves. */
    public void start(String... options) {
        ClassArchive.countStart(program);
        run(
                program == Program.KAFKA
                        ? List.of("kafka.Kafka")
                        : List.of(HighwaterMain.class.getName(), "start", "-c"),
                options);
    }

    /** Only for Highwater. Ends the process if it does not serve in time. */
    public void awaitServing() {
        try {
            await().until(() -> consoleSinceStart().contains("serves after") || !isRunning());
        } catch (ConditionTimeoutException e) {
            close();
            throw failure("does not serve");
        }
        running();
    }

    /** SIGTERM: a controlled shutdown. */
    public void stop() {
        withConsole(running()::stop);
    }

    /** SIGKILL. Like the other signals, it fails if the node has ended by itself. */
    public void kill() {
        withConsole(running()::kill);
    }

    /** SIGSTOP. */
    public void pause() {
        withConsole(running()::pause);
    }

    /** SIGCONT. */
    public void resume() {
        withConsole(running()::resume);
    }

    public boolean isRunning() {
        return process != null && process.isRunning();
    }

    public long pid() {
        return running().pid();
    }

    public int awaitExitCode() {
        ChildProcess ending = Objects.requireNonNull(process);
        if (!ending.endsWithin(TIMEOUT)) {
            throw failure("does not end");
        }
        return ending.awaitExitCode();
    }

    /** The output of all its starts. */
    public String console() {
        return console(0);
    }

    public String consoleSinceStart() {
        return console(consoleBytesAtStart);
    }

    @Override
    public void close() {
        if (process != null) {
            withConsole(process::kill);
        }
    }

    private void run(List<String> wordsBeforeSettings, String... options) {
        List<String> command = ShortLivedJvm.command(classPath, "-Xmx512m");
        command.addAll(0, wrapper);
        command.addAll(javaOptions);
        command.addAll(wordsBeforeSettings);
        command.add(settingsFile().toString());
        command.addAll(List.of(options));
        consoleBytesAtStart = (int) consoleFile().toFile().length();
        try {
            process = ChildProcess.start(
                    new ProcessBuilder(command).directory(directory.toFile()), consoleFile(), TIMEOUT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ChildProcess running() {
        if (process == null || !process.isRunning()) {
            throw failure("is not running");
        }
        return process;
    }

    private void withConsole(Runnable action) {
        try {
            action.run();
        } catch (IllegalStateException e) {
            throw new AssertionError("node " + id + ":\n" + console(), e);
        }
    }

    private AssertionError failure(String what) {
        return new AssertionError("node " + id + " " + what + ":\n" + console());
    }

    private String console(int fromByte) {
        try {
            byte[] all = Files.readAllBytes(consoleFile());
            return new String(all, fromByte, all.length - fromByte, UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static void write(Path file, String text) {
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
