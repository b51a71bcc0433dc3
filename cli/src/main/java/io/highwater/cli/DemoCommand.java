package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.demo.DemoCluster;
import io.highwater.cli.demo.DemoFolder;
import io.highwater.cli.demo.DemoGuide;
import io.highwater.cli.demo.DemoSignal;
import io.highwater.cli.demo.DemoTraffic;
import io.highwater.cli.local.BackgroundNodes;
import io.highwater.cli.local.ClusterFolder;
import io.highwater.cli.local.ClusterStart;
import io.highwater.cli.local.JvmCommand;
import io.highwater.cli.local.LocalPorts;
import io.highwater.cli.local.OutputTail;
import io.highwater.cli.local.Polling;
import io.highwater.cli.local.ShellWords;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * {@code highwater demo}: starts nodes and clients, watches them, and ends them. HIGHWATER_CLUSTER_DIR does not count,
 * because it names the user's own cluster.
 */
final class DemoCommand extends LocalCommand {
    static final String DIR = "highwater-demo";

    private static final int DEFAULT_PORT = 19_092;
    private static final Duration MAX_START = Duration.ofMinutes(3);
    private static final long WATCH_PAUSE_MS = 1_000;

    private final Option<String> dir =
            text("--dir DIR", "a folder that is empty, or left by a demo; by default " + DIR);
    private final Option<String> port = text("--base-port PORT", "the first port; by default " + DEFAULT_PORT);
    private int basePort;
    private @Nullable Process clients;

    DemoCommand() {
        super(
                Jvm.STARTER,
                "demo",
                "",
                "run three brokers and the clients of a small shop until Ctrl-C, and then delete their data",
                "0 after a signal, 1 if it cannot start or has failed");
    }

    @Override
    String details() {
        return "Meanwhile, highwater cluster --dir DIR kills, pauses and starts its nodes.\n";
    }

    @Override
    void check() throws WrongUsageException {
        refuseIf("".equals(dir.value()), "--dir needs a value");
        basePort = basePort(port.value(), DEFAULT_PORT, DemoCluster.BROKERS, "");
    }

    /** Returns after a signal or a failure. */
    @Override
    int runLocally() throws IOException, InterruptedException {
        ClusterFolder earlier = ClusterFolder.read(Path.of(dir.or(DIR)));
        DemoFolder.check(earlier, typedDir());
        LocalPorts.requireUnused(basePort, 0, 1, 2, 10, 11, 12, 20, 21, 22);
        DemoSignal signal = new DemoSignal();
        int exitCode = 1;
        try (DemoFolder claimed = DemoFolder.claim(earlier)) {
            earlier.deleteWith(DemoFolder.CLIENTS_LOG);
            ClusterFolder folder = ClusterFolder.create(earlier.path(), DemoCluster.BROKERS, basePort, "secure=no");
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
                shell.note("the demo has stopped, and its data are deleted");
                exitCode = 0;
            } else {
                shell.note(failure);
                shell.note("the demo has stopped all its processes; the logs are in " + folder.path());
            }
        } catch (IOException e) {
            shell.note("cannot change the files in " + earlier.path() + ": " + e); // after a signal, the JVM ends below
        } finally {
            signal.onCleanedUp(exitCode);
        }
        return exitCode;
    }

    /** Returns why it has ended. */
    private String serve(ClusterFolder folder) {
        try {
            shell.note("starting three brokers");
            new ClusterStart(folder, MAX_START, err).all(id -> DemoCluster.SETTINGS);
            shell.note("starting their clients");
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
        return ShellWords.quotedIfNeeded(Path.of(dir.or(DIR)).toString());
    }
}
