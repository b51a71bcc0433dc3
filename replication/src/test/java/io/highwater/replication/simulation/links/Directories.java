package io.highwater.replication.simulation.links;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Tells the controller which replicas are in the LOST directory, as {@code DirectoryAssignments} does. */
final class Directories {
    private final Node node;
    private final ControllerLine line;

    /** Whether the replica is to be lost, by partition. */
    private final Map<Integer, Boolean> waiting = new TreeMap<>();

    /** With the assignment that waits for the release. */
    private final Map<Integer, Optional<Boolean>> held = new HashMap<>();

    private final Set<Integer> unconfirmed = new HashSet<>();

    Directories(Node node) {
        this.node = node;
        this.line = new ControllerLine(node);
    }

    void assign(int partition, boolean isLost) {
        if (held.replace(partition, Optional.of(isLost)) == null) {
            waiting.put(partition, isLost);
        }
    }

    void hold(int partition) {
        held.putIfAbsent(partition, Optional.empty());
        unconfirmed.add(partition);
        waiting.put(partition, true);
    }

    void release(int partition) {
        held.getOrDefault(partition, Optional.empty()).ifPresent(isLost -> waiting.put(partition, isLost));
        held.remove(partition);
    }

    /** Whether the controller has answered each {@link #hold}. */
    boolean isConfirmed() {
        return unconfirmed.isEmpty();
    }

    void onTick() {
        line.onTick();
        if (waiting.isEmpty() || line.isBusy()) {
            return;
        }
        Map<Integer, Boolean> sent = new TreeMap<>(waiting);
        waiting.clear();
        long epoch = node.broker().session.epoch();
        line.<Boolean>ask(
                () -> (server, on, reply) -> server.controller().onDirectories(node.id, epoch, sent, reply),
                taken -> unconfirmed.retainAll(waiting.keySet()));
    }
}
