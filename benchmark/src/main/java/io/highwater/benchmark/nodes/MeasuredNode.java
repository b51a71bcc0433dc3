package io.highwater.benchmark.nodes;

import io.highwater.harness.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** One broker process. If it ends by itself, the thread that started it is interrupted, and need not wait for timeouts. */
public final class MeasuredNode {
    /** Is called every 10 ms while a command runs. */
    public interface Meanwhile {
        void run(ChildProcess command) throws Exception;
    }

    private static final Duration MAX_TIMED = Duration.ofMinutes(20);

    private final Workspace workspace;
    private final Product product;
    private final Path data;
    private final Path settingsFile;
    private final Path log;
    private final int port;

    /** The words before its start command that put it under the limits of its plan. */
    private List<String> limits = List.of();

    /** Null while the node is not meant to run. */
    private @Nullable ChildProcess process;

    MeasuredNode(Workspace workspace, Product product, Path data, Path log, int port) {
        this.workspace = workspace;
        this.product = product;
        this.data = data;
        this.settingsFile = Path.of(data + ".properties");
        this.log = log;
        this.port = port;
    }

    void configure(Properties settings) throws IOException {
        try (var out = Files.newOutputStream(settingsFile)) {
            settings.store(out, null);
        }
    }

    /** From the next start on. */
    void runWithin(List<String> wrapper) {
        limits = List.copyOf(wrapper);
    }

    /** Deletes the data of the stopped node, and formats its directory. */
    public void format() throws Exception {
        workspace.delete(data);
        workspace.run(withSettings(product.format()), log);
    }

    public void start() throws IOException {
        start(List.of());
    }

    /** Through a command that runs the node in its own place, as {@code env} does. */
    public synchronized void start(List<String> wrapper) throws IOException {
        Thread owner = Thread.currentThread();
        List<String> words = new ArrayList<>(limits);
        workspace.profiles().ifPresent(directory -> words.addAll(List.of("env", recordingOption(directory))));
        words.addAll(wrapper);
        process = workspace.start(withSettings(product.after(words).start()), log);
        process.onExit(() -> interruptIfCrashed(owner));
    }

    public void awaitListening() throws Exception {
        Poll.until(product.name() + " to listen on port " + port, () -> {
            try {
                connect().close();
                return true;
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    /** Waits until the start script has replaced itself with the JVM. */
    void awaitJvm() throws Exception {
        Path program = Path.of("/proc/" + pid() + "/exe");
        Poll.until(
                product.name() + " to start its JVM",
                () -> Files.readSymbolicLink(program).endsWith("java"));
    }

    public void kill() {
        release().ifPresent(running -> {
            try {
                saveRecording(running);
            } finally {
                running.kill();
            }
        });
    }

    /** The file is named like the log, and each start replaces it. */
    private String recordingOption(Path directory) {
        Path file = directory.resolve(log.getFileName().toString().replace(".log", "-" + port + ".jfr"));
        return "JAVA_TOOL_OPTIONS=" + System.getenv().getOrDefault("JAVA_TOOL_OPTIONS", "")
                + " -XX:StartFlightRecording=name=benchmark,settings=profile,filename=" + file;
    }

    /** A JVM that is killed does not write it by itself. A failure shows in the node's log. */
    private void saveRecording(ChildProcess running) {
        if (workspace.profiles().isEmpty() || workspace.isClosed() || !running.isRunning()) {
            return;
        }
        try {
            String pid = Long.toString(running.pid());
            workspace
                    .start(List.of(Workspace.javaTool("jcmd"), pid, "JFR.stop", "name=benchmark"), log)
                    .awaitExitCode();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGTERM, and waits for the end. */
    public void stop() {
        ChildProcess stopping = release().orElseThrow();
        try {
            stopping.stop();
        } finally {
            stopping.kill();
        }
    }

    public void pause() {
        started().pause();
    }

    public void resume() {
        started().resume();
    }

    /** Writes the segments of a partition to the disk, and removes them, and nothing else, from the page cache. */
    public void evict(TopicPartition partition) throws Exception {
        try (var segments = Files.newDirectoryStream(data.resolve(partition.toString()), "*.log")) {
            for (Path segment : segments) {
                evict(segment);
            }
        }
    }

    /** The same for one file. */
    public void evict(Path file) throws Exception {
        workspace.run(List.of("sync", file.toString()), log);
        workspace.run(List.of("dd", "if=" + file, "iflag=nocache", "count=0", "status=none"), log);
    }

    /** Writes all of its file system to the disk. */
    public void syncFileSystem() throws Exception {
        run(List.of("sync", "--file-system", data.toString()));
    }

    /** Runs a command under this node's limits of memory and disk, and returns its seconds. */
    public double timeWithinLimits(List<String> command) throws Exception {
        return time(Stream.concat(limits.stream(), command.stream()).toList(), running -> {});
    }

    /** Runs a command, with its output in this node's log. Fails unless it exits with 0. */
    public void run(List<String> command) throws Exception {
        workspace.run(command, log);
    }

    /** The same for one that may take minutes. Returns its seconds. */
    public double time(List<String> command, Meanwhile meanwhile) throws Exception {
        long startNanos = System.nanoTime();
        ChildProcess timed = workspace.start(command, log);
        while (!timed.endsWithin(Duration.ofMillis(10))) {
            if (System.nanoTime() - startNanos > MAX_TIMED.toNanos()) {
                throw new IOException(command + " took over " + MAX_TIMED.toMinutes() + " minutes (see " + log + ")");
            }
            meanwhile.run(timed);
        }
        if (timed.awaitExitCode() != 0) {
            throw new IOException(command + " exited with " + timed.awaitExitCode() + " (see " + log + ")");
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Starts a command that does not end by itself, with its output in this node's log. */
    public ChildProcess launch(List<String> command) throws IOException {
        return workspace.start(command, log);
    }

    /** The command line of a backup through this node. */
    public List<String> backupCommand() {
        return List.of(launcher(), "backup", "--bootstrap-server", address());
    }

    /** That of a restore of the newest backup, for a node like this one with another directory. */
    public List<String> restoreCommand(Path directory) {
        return withSettings(List.of(launcher(), "restore", "--set", "log.dirs=" + directory, "-c"));
    }

    /** That of a restore of one topic into this running node. */
    public List<String> restoreCommand(MeasuredTopic topic, MeasuredTopic copy) {
        return withSettings(List.of(
                launcher(),
                "restore",
                "--bootstrap-server",
                address(),
                "--topics",
                topic.name(),
                "--as",
                copy.name(),
                "-c"));
    }

    /** For clients. */
    public String address() {
        return ClusterPlan.HOST + ":" + port;
    }

    public String launcher() {
        return product.start().get(0);
    }

    /** For clients. */
    public int port() {
        return port;
    }

    public Socket connect() throws IOException {
        return connect(port);
    }

    /** To another of its listeners. */
    public Socket connect(int listenerPort) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), listenerPort);
        socket.setSoTimeout(Poll.MAX_SECONDS * 1000);
        socket.setTcpNoDelay(true);
        return socket;
    }

    /** It blocks without a limit of time. */
    public SocketChannel openChannel() throws IOException {
        return SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    /** Whether it is meant to run. */
    synchronized boolean isStarted() {
        return process != null;
    }

    public long pid() {
        return started().pid();
    }

    public Path data() {
        return data;
    }

    /** Says how the node ended, if it did so by itself. */
    synchronized Optional<String> crash() {
        return process == null || process.isRunning()
                ? Optional.empty()
                : Optional.of(product.name() + " exited with " + process.awaitExitCode() + " (see " + log + ")");
    }

    private synchronized void interruptIfCrashed(Thread owner) {
        if (crash().isPresent()) {
            owner.interrupt();
        }
    }

    private synchronized ChildProcess started() {
        return Objects.requireNonNull(process, "the node is stopped");
    }

    private synchronized Optional<ChildProcess> release() {
        Optional<ChildProcess> released = Optional.ofNullable(process);
        process = null;
        return released;
    }

    private List<String> withSettings(List<String> command) {
        return Stream.concat(command.stream(), Stream.of(settingsFile.toString()))
                .toList();
    }
}
