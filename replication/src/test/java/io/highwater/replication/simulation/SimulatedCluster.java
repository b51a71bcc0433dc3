package io.highwater.replication.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Brokers, a controller and a network, with one partition that has a replica on every broker. All of it uses one
 * thread, one clock and one random number generator.
 */
final class SimulatedCluster {
    final Settings settings;
    final Random random;
    final Timeline timeline = new Timeline();
    final Transcript transcript;
    final CommitHistory history;
    final Network network;
    final Controller controller;
    final List<SimulatedBroker> brokers = new ArrayList<>();
    final List<Producer> producers = new ArrayList<>();
    final List<Consumer> consumers = new ArrayList<>();

    boolean hasDamagedDisks;

    /** If it is below the minimum, a reassignment may leave so few. */
    int fewestReplicas = Integer.MAX_VALUE;

    /** What a repair has done wrong. */
    @Nullable
    String wrongRepair;

    SimulatedCluster(Settings settings, long seed, Transcript transcript) {
        this.settings = settings;
        this.random = new Random(seed);
        this.transcript = transcript;
        this.history = new CommitHistory(this);
        this.network = new Network(this);
        List<Integer> replicas = new ArrayList<>();
        for (int id = 1; id <= settings.brokers(); id++) {
            replicas.add(id);
            brokers.add(new SimulatedBroker(id, this));
        }
        this.controller = new Controller(this, List.copyOf(replicas));
    }

    SimulatedBroker broker(int id) {
        return brokers.get(id - 1);
    }

    /** All brokers and the controller. */
    List<SimulatedNode> nodes() {
        List<SimulatedNode> nodes = new ArrayList<>(brokers);
        nodes.add(controller);
        nodes.addAll(producers);
        nodes.addAll(consumers);
        return nodes;
    }

    /** The fewest copies that a committed record has. */
    int minInSync() {
        return Math.min(Math.min(settings.minInSync(), settings.brokers()), fewestReplicas);
    }

    void say(String format, Object... values) {
        transcript.say(timeline.nowMs(), format, values);
    }
}
