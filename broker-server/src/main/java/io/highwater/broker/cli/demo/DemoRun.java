package io.highwater.broker.cli.demo;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.local.BackgroundNodes;
import io.highwater.broker.cli.local.ClusterFolder;
import io.highwater.broker.cli.local.ClusterStart;
import io.highwater.broker.cli.local.JvmCommand;
import io.highwater.broker.cli.local.OutputTail;
import io.highwater.broker.cli.local.Polling;
import io.highwater.broker.cli.local.ShellWords;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One run of {@code highwater demo}: starts nodes and clients, watches them, and ends them. */
public final class DemoRun {
    public static final int NODES = 3;
    public static final int DEFAULT_PORT = 19_092;
    public static final String DEFAULT_DIR = "highwater-demo";

    /** Small segments bound the internal logs. {@code grafana/compose.yaml} has the same settings. */
    public static final List<String> SETTINGS = List.of(
            "offsets.topic.num.partitions=3",
            "offsets.topic.segment.bytes=1048576",
            "transaction.state.log.num.partitions=3",
            "transaction.state.log.segment.bytes=1048576",
            "metadata.log.segment.bytes=8388608",
            "metadata.max.retention.bytes=16777216");

    private static final Duration MAX_START = Duration.ofMinutes(3);
    private static final long WATCH_PAUSE_MS = 1_000;

    private final Path dir;
    private final int basePort;
    private final PrintStream out;
    private final PrintStream err;
    private @Nullable Process clients;

    public DemoRun(Path dir, int basePort, PrintStream out, PrintStream err) {
        this.dir = dir;
        this.basePort = basePort;
        this.out = out;
        this.err = err;
    }

    /** Returns the exit code, after a signal or a failure. */
    public int run() throws IOException, InterruptedException {
        ClusterFolder earlier = ClusterFolder.read(dir);
        DemoFolder.check(earlier, typedDir());
        UnusedPorts.check(basePort, 0, 1, 2, 10, 11, 12, 20, 21, 22);
        DemoSignal signal = new DemoSignal();
        int exitCode = 1;
        try (DemoFolder claimed = DemoFolder.claim(earlier)) {
            earlier.deleteWith(DemoFolder.CLIENTS_LOG);
            ClusterFolder folder = ClusterFolder.create(dir, NODES, basePort, "secure=no");
            signal.install();
            String failure = serve(folder);
            boolean isAsked = signal.hasCome();
            // The data are not needed again, so nothing shuts down cleanly.
            if (clients != null) {
                clients.destroyForcibly().waitFor(1, TimeUnit.MINUTES);
            }
            new BackgroundNodes(folder).killAll();
            if (isAsked) {
                claimed.delete();
                say("the demo has stopped, and its data are deleted");
                exitCode = 0;
            } else {
                say(failure);
                say("the demo has stopped all its processes; the logs are in " + folder.path());
            }
        } catch (IOException e) {
            say("cannot change the files in " + earlier.path() + ": " + e); // after a signal, the JVM ends below
        } finally {
            signal.onCleanedUp(exitCode);
        }
        return exitCode;
    }

    /** Returns why it has ended. */
    private String serve(ClusterFolder folder) {
        try {
            say("starting three brokers");
            new ClusterStart(folder, MAX_START, err).all(id -> SETTINGS);
            say("starting their clients");
            Path log = folder.path().resolve(DemoFolder.CLIENTS_LOG);
            clients = JvmCommand.startClients(log, DemoTraffic.class, folder.bootstrapServers(), folder.clusterId());
            if (!Polling.until(MAX_START, () -> {
                checkClients(log);
                return OutputTail.of(log).contains(DemoTraffic.WORKING);
            })) {
                return "the clients have not begun: see " + log;
            }
            out.print(DemoGuide.of(folder, typedDir()));
            // Without any node, the clients would write to the next cluster that gets these ports.
            BackgroundNodes nodes = new BackgroundNodes(folder);
            while (!nodes.running().isEmpty()) {
                checkClients(log);
                Thread.sleep(WATCH_PAUSE_MS);
            }
            return "no node runs any more";
        } catch (IOException | InterruptedException | RuntimeException e) {
            return Reason.of(e);
        }
    }

    private void checkClients(Path log) throws IOException {
        if (clients != null && !clients.isAlive()) {
            OutputTail.print(log, err);
            throw new StartRefusedException("the clients have ended");
        }
    }

    private String typedDir() {
        return ShellWords.quotedIfNeeded(dir.toString());
    }

    private void say(String text) {
        err.println("highwater: " + text);
    }
}
