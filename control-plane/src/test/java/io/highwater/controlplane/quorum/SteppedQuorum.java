package io.highwater.controlplane.quorum;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.Role;
import io.highwater.controlplane.TestNode;
import io.highwater.controlplane.format.FirstMetadata;
import io.highwater.controlplane.format.InitialVoters;
import io.highwater.controlplane.format.NodeFormat;
import io.highwater.controlplane.format.OtherControllers;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.raft.ReplicaKey;

/** Three voters that take turns on one thread, so that a run is the same each time. Time passes while none has work. */
final class SteppedQuorum implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3);
    static final int MAX_STEPS = 20_000;

    private static final int TICK_MS = 20;

    private final Path root;
    private final boolean isDynamic;
    private final Map<Integer, SteppedController> started = new TreeMap<>();
    private SteppedClock clock = new SteppedClock();
    private int turn;

    int electionTimeoutMs = 1_000;

    /** How long a poll with work takes. */
    int stepMs = 1;

    SteppedQuorum(Path root, boolean isDynamic) {
        this.root = root;
        this.isDynamic = isDynamic;
    }

    /** Returns the files of each controller's new log. */
    Map<Integer, StoredFiles> format() {
        InitialVoters voters = isDynamic
                ? InitialVoters.listed(each(id -> id + "@" + address(id) + ":" + directoryId(id)))
                : InitialVoters.joining();
        Map<Integer, StoredFiles> files = new TreeMap<>();
        for (int id : IDS) {
            NodeFormat.format(
                    settings(id),
                    SteppedController.CLUSTER_ID,
                    voters,
                    FirstMetadata.DEFAULT,
                    OtherControllers.NOT_ASKED);
            files.put(id, StoredFiles.of(SteppedController.logOf(settings(id))));
        }
        return files;
    }

    /** Ends the last run, and begins one with only these controllers. */
    void start(Map<Integer, StoredFiles> files) {
        close();
        clock = new SteppedClock();
        turn = 0;
        files.forEach(this::start);
    }

    /** Starts one that does not run, beside the others. */
    void start(int id, StoredFiles files) {
        NodeSettings settings = settings(id);
        files.replace(SteppedController.logOf(settings));
        started.put(id, new SteppedController(settings, ReplicaKey.of(id, directoryId(id)), clock, started::get));
    }

    SteppedController controller(int id) {
        return Optional.ofNullable(started.get(id)).orElseThrow();
    }

    Optional<SteppedController> leader() {
        return started.values().stream().filter(SteppedController::leads).findFirst();
    }

    /** All that any controller knows to be committed. */
    List<String> committed() {
        return started.values().stream()
                .map(SteppedController::committed)
                .max(Comparator.comparing(List::size))
                .orElseThrow();
    }

    /** Lets the next controller that has work do one poll, and returns true. If none has, a little time passes. */
    boolean step() {
        for (int tried = 0; tried < IDS.size(); tried++) {
            SteppedController next = started.get(IDS.get(turn++ % IDS.size()));
            if (next != null && next.step()) {
                clock.sleep(stepMs);
                return true;
            }
        }
        clock.sleep(TICK_MS);
        return false;
    }

    void stepUntil(String what, BooleanSupplier holds) {
        for (int steps = 0; !holds.getAsBoolean(); steps++) {
            assertThat(steps).as("steps until " + what).isLessThan(MAX_STEPS);
            step();
        }
    }

    @Override
    public void close() {
        started.values().forEach(SteppedController::kill);
        started.clear();
    }

    private NodeSettings settings(int id) {
        return NodeSettings.node(id, Role.CONTROLLER)
                .logDirectories(root.resolve("node-" + id))
                .controllerEndpoint(
                        TestNode.endpoint(SteppedController.LISTENER.value(), SteppedController.PORT_BASE + id))
                .properties(Map.of(
                        "controller.quorum.election.timeout.ms",
                        Integer.toString(electionTimeoutMs),
                        isDynamic ? "controller.quorum.bootstrap.servers" : "controller.quorum.voters",
                        each(voter -> (isDynamic ? "" : voter + "@") + address(voter))))
                .build();
    }

    private static String each(IntFunction<String> entry) {
        return IDS.stream().map(entry::apply).collect(joining(","));
    }

    private static String address(int id) {
        return "localhost:" + (SteppedController.PORT_BASE + id);
    }

    private static Uuid directoryId(int id) {
        return new Uuid(1, id);
    }
}
