package io.highwater.cli.local;

import io.highwater.broker.boot.StartRefusedException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** Starts nodes of a cluster that do not run, and waits until they are ready. */
public final class ClusterStart {
    private static final String MAIN = "io.highwater.broker.boot.HighwaterMain";

    private final ClusterFolder folder;
    private final Duration maxWait;
    private final PrintStream err;
    private final NodeProcesses processes = NodeProcesses.ofThisSystem();
    private final NodeHttp http;

    /** The wait is for each node. */
    public ClusterStart(ClusterFolder folder, Duration maxWait, PrintStream err) {
        this.folder = folder;
        this.maxWait = maxWait;
        this.err = err;
        this.http = new NodeHttp(folder);
    }

    /** Takes the further settings of each node that has no file yet. */
    public void all(IntFunction<List<String>> settings) throws IOException, InterruptedException {
        if (folder.isSecure()) {
            new ClusterAuthority(folder).prepare();
        }
        for (int id : folder.ids()) {
            NodeSettingsFile.writeIfMissing(folder, id, settings.apply(id));
        }
        // Data directories are only formatted before the first start: later, an empty one means that a disk is missing.
        start(folder.ids(), Files.exists(folder.newMark()) ? List.of("--format") : List.of());
        Files.deleteIfExists(folder.newMark());
    }

    public void one(int id) throws IOException, InterruptedException {
        start(List.of(id), List.of());
    }

    private void start(List<Integer> ids, List<String> options) throws IOException, InterruptedException {
        List<String> jvm = JvmCommand.ofNodes(folder);
        for (int id : ids) {
            if (processes.find(folder.node(id)).isEmpty()) {
                launch(id, jvm, options);
            }
        }
        for (int id : ids) {
            if (!Polling.until(maxWait, () -> isReady(id, ids))) {
                throw new StartRefusedException(
                        "node " + id + " was not ready within " + maxWait.toSeconds() + " s: see " + log(id));
            }
        }
    }

    private void launch(int id, List<String> jvm, List<String> options) throws IOException {
        if (http.isReady(id)) {
            throw new StartRefusedException(
                    "another broker answers on port " + folder.httpPort(id) + ": stop it, or use another --base-port");
        }
        if (folder.isSecure()) {
            ClusterAuthority.restrict(folder.node(id), "rwx------");
        }
        List<String> command = new ArrayList<>(jvm);
        command.addAll(List.of(
                MAIN,
                "start",
                "-c",
                folder.node(id).resolve(ClusterFolder.SETTINGS).toString()));
        command.addAll(options);
        if (Files.exists(folder.preparingFile())) {
            command.addAll(List.of("--apply", folder.preparingFile().toString()));
        }
        processes.launch(folder.node(id), command);
    }

    /** It may be waiting for one of the others, which has ended. */
    private boolean isReady(int id, List<Integer> all) throws IOException {
        for (int each : all) {
            requireRunning(each);
        }
        return http.isReady(id);
    }

    private void requireRunning(int id) throws IOException {
        Optional<ProcessHandle> process = processes.find(folder.node(id));
        String dir = " --dir " + ShellWords.quoted(folder.path().toString());
        if (process.isEmpty()) {
            OutputTail.print(log(id), err);
            throw new StartRefusedException("node " + id + " did not start: see " + log(id) + "; "
                    + new BackgroundNodes(folder).running().size() + " other nodes still run (highwater cluster down"
                    + dir + " stops them)");
        }
        if (processes.isPaused(process.get())) {
            throw new StartRefusedException("node " + id + " is paused: highwater cluster resume " + id + dir);
        }
    }

    private Path log(int id) {
        return folder.node(id).resolve(ClusterFolder.LOG);
    }
}
