package io.highwater.replication.simulation.links;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One process: a broker, a controller, or both. A restart makes a new one. */
final class Node {
    static final long TICK_MS = 100;

    final World world;
    final int id;
    final int process;
    final Voter voter;
    final List<Connection.End> sockets = new ArrayList<>();
    private final @Nullable ControllerSide controller;
    private final @Nullable BrokerSide broker;
    private boolean isAlive = true;

    /** @param before the process whose disks this one takes over */
    Node(World world, int id, @Nullable Node before) {
        this.world = world;
        this.id = id;
        this.process = before == null ? 0 : before.process + 1;
        this.voter = new Voter(this, before == null ? null : before.voter);
        this.controller = world.voters.contains(id) ? new ControllerSide(this) : null;
        this.broker = id == 0 ? null : new BrokerSide(this, before == null ? null : before.broker());
    }

    void start() {
        later(world.random.nextInt((int) TICK_MS), this::tick);
        voter.start();
        if (broker != null) {
            broker.start();
        }
    }

    /** The machine stays, so it closes the connections. */
    void kill() {
        isAlive = false;
        List.copyOf(sockets).forEach(Connection.End::close);
    }

    private void tick() {
        later(TICK_MS, this::tick);
        voter.onTick();
        if (controller != null) {
            controller.onTick();
        }
        if (broker != null) {
            broker.onTick();
        }
    }

    void later(long delayMs, Runnable action) {
        world.time.after(delayMs, () -> {
            if (isAlive) {
                action.run();
            }
        });
    }

    /** Tells whether a process listens there; nothing if the link is broken. */
    void dial(int to, Consumer<Boolean> onAnswer) {
        if (world.passes(id, to, true) && world.passes(id, to, false)) {
            later(2 * Connection.LATENCY_MS, () -> onAnswer.accept(world.node(to).isAlive));
        }
    }

    boolean isAlive() {
        return isAlive;
    }

    long nowMs() {
        return world.time.nowMs();
    }

    BrokerSide broker() {
        return Objects.requireNonNull(broker);
    }

    ControllerSide controller() {
        return Objects.requireNonNull(controller);
    }
}
