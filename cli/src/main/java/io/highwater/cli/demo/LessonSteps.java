package io.highwater.cli.demo;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.local.BackgroundNodes;
import io.highwater.cli.local.ClusterFolder;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/** The steps of a running lesson. Each returns when its effect can be seen. */
public final class LessonSteps {
    private final BackgroundNodes nodes;
    private final LessonPartition partition;
    private final PrintStream err;

    public LessonSteps(ClusterFolder folder, PrintStream err) throws IOException {
        this.nodes = new BackgroundNodes(folder);
        this.partition = new LessonPartition(folder);
        this.err = err;
        require(
                nodes.runs(LessonCluster.CONTROLLER),
                "the lesson's controller has ended: to begin again, run highwater lesson down, and then up");
    }

    public void show(PrintStream out) throws IOException, InterruptedException {
        partition.await("the offsets of all running brokers", partition::readWithOffsets);
        partition.print(out);
    }

    public void hold() throws IOException, InterruptedException {
        findLeader();
        for (int id : partition.isr()) {
            if (id != partition.leader()) {
                partition.step("hold", "&follower=" + id);
                partition.await("a fetch of broker " + id, () -> partition.isHeld(id));
            }
        }
    }

    /** A follower sends its next fetch only when it has applied the response to the last one. */
    public void fetch(List<Integer> ids) throws IOException, InterruptedException {
        findLeader();
        for (int id : ids) {
            require(id != partition.leader(), "broker " + id + " is the leader: only followers fetch");
            require(nodes.runs(id), "broker " + id + " is down: highwater lesson start " + id);
            require(
                    partition.isHeld(id),
                    "no fetch of broker " + id + " is held: highwater lesson hold holds those of the followers");
            partition.step("release", "&follower=" + id);
            partition.await("the next fetch of broker " + id, () -> partition.isHeld(id));
        }
    }

    public void expire(int id) throws IOException, InterruptedException {
        findLeader();
        require(
                partition.lags(id) && partition.isHeld(id),
                "broker " + id + " does not lag: run highwater lesson hold, and write a record that it does not fetch");
        for (int other : partition.isr()) {
            require(
                    other == id || !partition.lags(other),
                    "broker %1$s lags too, and would leave as well: run highwater lesson fetch %1$s %1$s first"
                            .formatted(other));
        }
        partition.await("broker " + id + " to leave the ISR", () -> {
            partition.step("expire", "");
            return hasLeftIsr(id);
        });
    }

    public void resume() throws IOException, InterruptedException {
        findLeader();
        partition.step("end", "");
    }

    public void stop(int id) throws IOException, InterruptedException {
        nodes.stop(id);
        awaitDeparture(id);
    }

    public void kill(int id) throws IOException, InterruptedException {
        nodes.kill(id);
        awaitDeparture(id);
    }

    private void awaitDeparture(int id) throws IOException, InterruptedException {
        if (partition.runningBrokers().isEmpty()) {
            return;
        }
        partition.await("broker " + id + " to leave the ISR", () -> hasLeftIsr(id));
        if (nodes.runs(partition.leader()) && partition.leaderHoldsFetches()) {
            err.println("highwater: broker " + partition.leader()
                    + " still holds fetches, so writes with acks=all can wait: highwater lesson resume ends that");
        }
    }

    private boolean hasLeftIsr(int id) throws IOException {
        return partition.read() && !partition.isr().contains(id);
    }

    private void findLeader() throws IOException, InterruptedException {
        partition.await("an answer of a broker", partition::read);
        require(nodes.runs(partition.leader()), "the partition has no running leader: highwater lesson start ID");
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new StartRefusedException(otherwise);
        }
    }
}
