package io.highwater.cli.local;

import io.highwater.broker.boot.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds, pauses and ends the nodes of a cluster. {@link ClusterStart} starts them. */
public final class BackgroundNodes {
    private static final Duration MAX_END = Duration.ofSeconds(60);
    private static final Duration MAX_CLEAN_DOWN = Duration.ofSeconds(10);

    private final ClusterFolder folder;
    private final NodeProcesses processes;
    private final NodeHttp http;

    public BackgroundNodes(ClusterFolder folder) {
        this(folder, NodeProcesses.ofThisSystem());
    }

    BackgroundNodes(ClusterFolder folder, NodeProcesses processes) {
        this.folder = folder;
        this.processes = processes;
        this.http = new NodeHttp(folder);
    }

    public boolean runs(int id) throws IOException {
        return processes.find(folder.node(id)).isPresent();
    }

    /** By node id. */
    public Map<Integer, ProcessHandle> running() throws IOException {
        Map<Integer, ProcessHandle> running = new TreeMap<>();
        for (int id : folder.ids()) {
            processes.find(folder.node(id)).ifPresent(process -> running.put(id, process));
        }
        return running;
    }

    /** For clients, of the brokers that run; those that are paused come last. */
    public List<String> brokerAddresses() throws IOException {
        List<String> addresses = new ArrayList<>();
        List<String> paused = new ArrayList<>();
        for (var node : running().entrySet()) {
            if (!folder.isLesson() || node.getKey() < folder.nodes()) { // the lesson's last node is its controller
                (processes.isPaused(node.getValue()) ? paused : addresses).add(folder.address(node.getKey()));
            }
        }
        addresses.addAll(paused);
        return addresses;
    }

    /** One line of {@code cluster status}. */
    public String status(int id) throws IOException {
        Optional<ProcessHandle> process = processes.find(folder.node(id));
        String state = "-\tstopped";
        if (process.isPresent()) {
            state = process.get().pid() + "\t"
                    + (processes.isPaused(process.get()) ? "paused" : http.isReady(id) ? "ready" : "starting");
        }
        return id + "\tpid " + state + "\t" + folder.address(id) + "\t" + folder.url(id);
    }

    public void setPaused(int id, boolean paused) throws IOException {
        processes.setPaused(processOf(id), paused);
    }

    public void stop(int id) throws IOException, InterruptedException {
        ProcessHandle process = processOf(id);
        processes.askToStop(folder.node(id), process);
        awaitEnd(id, process);
    }

    public void kill(int id) throws IOException, InterruptedException {
        killEach(Map.of(id, processOf(id)));
    }

    public void stopAll() throws IOException, InterruptedException {
        for (var node : running().entrySet()) {
            try {
                processes.askToStop(folder.node(node.getKey()), node.getValue());
            } catch (IOException e) {
                if (node.getValue().isAlive()) {
                    throw e;
                }
            }
        }
        // When all controllers stop together, the last one has no quorum for a clean shutdown and may not end.
        if (!Polling.until(MAX_CLEAN_DOWN, () -> running().isEmpty())) {
            killAll();
        }
        for (int id : folder.ids()) {
            Files.deleteIfExists(folder.node(id).resolve(NodeProcesses.PID));
        }
    }

    public void killAll() throws IOException, InterruptedException {
        killEach(running());
    }

    private void killEach(Map<Integer, ProcessHandle> nodes) throws IOException, InterruptedException {
        nodes.values().forEach(ProcessHandle::destroyForcibly);
        for (var node : nodes.entrySet()) {
            awaitEnd(node.getKey(), node.getValue());
        }
    }

    private ProcessHandle processOf(int id) throws IOException {
        return processes
                .find(folder.node(id))
                .orElseThrow(() -> new StartRefusedException("node " + id + " is not running"));
    }

    private void awaitEnd(int id, ProcessHandle process) throws IOException, InterruptedException {
        if (!Polling.until(MAX_END, () -> !processes.find(folder.node(id)).equals(Optional.of(process)))) {
            throw new StartRefusedException(
                    "node " + id + " (pid " + process.pid() + ") did not end within " + MAX_END.toSeconds() + " s");
        }
        Files.deleteIfExists(folder.node(id).resolve(NodeProcesses.PID));
    }
}
