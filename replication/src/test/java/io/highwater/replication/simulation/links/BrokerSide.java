package io.highwater.replication.simulation.links;

import io.highwater.replication.Membership;
import io.highwater.replication.health.HealthLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A broker: its replicas and its disk. While that hangs, so does all that takes the lock of a partition. */
final class BrokerSide implements Membership {
    final Map<Integer, Replica> replicas = new TreeMap<>();
    final Session session;
    final Directories directories;
    final ControllerLine proposals;
    final ServedFetches fetches;
    final Detectors watch;

    private final Node node;
    private final HealthLoop health;
    private long nextHealthTickMs = Long.MIN_VALUE;
    private final Map<Integer, Fetcher> fetchers = new TreeMap<>();
    private final Deque<Runnable> blocked = new ArrayDeque<>();
    private Scenario.Second diskFault = Scenario.Second.NONE;
    private boolean isDoorClosed;

    BrokerSide(Node node, @Nullable BrokerSide before) {
        this.node = node;
        this.session = new Session(node);
        this.directories = new Directories(node);
        this.proposals = new ControllerLine(node);
        this.fetches = new ServedFetches(node, this);
        this.watch = new Detectors(node, this);
        this.health = new HealthLoop(node.id, World.SESSION_MS, watch, fetches.links, node.nowMs());
        for (int partition = 0; partition < metadata().partitions().size(); partition++) {
            if (metadata().state(partition).replicas().contains(node.id)) {
                Replica former = before == null ? null : before.replica(partition);
                replicas.put(partition, new Replica(node, this, partition, former));
            }
        }
    }

    void start() {
        session.start();
        onMetadata();
    }

    void onMetadata() {
        withDisk(() -> {
            if (isRegistered(node.id, session.epoch())) {
                replicas.values().forEach(replica -> replica.onMetadata(metadata()));
                fetches.wake();
                World.BROKERS.forEach(this::follow);
            }
        });
    }

    private void follow(int leader) {
        if (replicas.values().stream().anyMatch(replica -> replica.follows(leader))) {
            fetchers.computeIfAbsent(leader, id -> new Fetcher(node, this, id)).fetch();
        } else if (fetchers.containsKey(leader)) {
            fetchers.remove(leader).close();
        }
    }

    void onTick() {
        if (node.nowMs() >= nextHealthTickMs) {
            nextHealthTickMs = node.nowMs() + health.onTick(node.world.isEarly, node.nowMs());
        }
        session.onTick(watch.verdict());
        directories.onTick();
        proposals.onTick();
        if (!hangs()) {
            replicas.values().forEach(replica -> replica.onTick(node.nowMs()));
            fetchers.values().forEach(Fetcher::fetch);
        }
    }

    Metadata metadata() {
        return node.voter.committed();
    }

    Replica replica(int partition) {
        return Objects.requireNonNull(replicas.get(partition));
    }

    Set<Integer> unreachableLeaders() {
        Set<Integer> leaders = new HashSet<>();
        fetchers.forEach((id, fetcher) -> {
            if (fetcher.isLeaderUnreachable()) {
                leaders.add(id);
            }
        });
        return leaders;
    }

    // The disk.

    void setDiskFault(Scenario.Second fault) {
        diskFault = fault;
        while (!hangs() && !blocked.isEmpty()) {
            blocked.remove().run();
        }
    }

    void withDisk(Runnable work) {
        if (hangs()) {
            blocked.add(work);
        } else {
            work.run();
        }
    }

    boolean hangs() {
        return diskFault == Scenario.Second.HUNG_DISK;
    }

    boolean isFull() {
        return diskFault == Scenario.Second.FULL_DISK;
    }

    // The listener.

    /** A closed door ends the connections of clients and of other brokers. */
    void setDoorClosed(boolean closed) {
        if (closed && !isDoorClosed) {
            List.copyOf(node.sockets).stream()
                    .filter(Connection.End::isOfBrokerListener)
                    .forEach(Connection.End::shutDown);
            node.world.disconnectClients(node.id);
        }
        isDoorClosed = closed;
    }

    boolean isDoorClosed() {
        return isDoorClosed;
    }

    boolean servesClients() {
        return node.isAlive() && !isDoorClosed && !watch.verdict().sendsClientsAway();
    }

    // As OwnHealth answers.

    @Override
    public boolean isActive(int brokerId) {
        return metadata().isActive(brokerId);
    }

    @Override
    public long brokerEpoch(int brokerId) {
        return metadata().broker(brokerId).epoch();
    }

    @Override
    public boolean isSilent(int brokerId) {
        return watch.verdict().silentFollowers().contains(brokerId) && fetches.links.isOverdue(brokerId, node.nowMs());
    }

    @Override
    public boolean mayBeReplaced(long nowMs) {
        return nowMs >= watch.leaseEndMs();
    }

    @Override
    public boolean mayBeFencedEarly() {
        return watch.verdict().mayBeFencedEarly();
    }

    @Override
    public boolean isLate(int brokerId, long nowMs) {
        return fetches.links.isOverdue(brokerId, nowMs);
    }

    @Override
    public boolean isCutOff() {
        return watch.verdict().isCutOff();
    }
}
