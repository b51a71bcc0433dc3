package io.highwater.replication.simulation.links;

import io.highwater.replication.simulation.PartitionRegistration;
import io.highwater.replication.simulation.links.RecordLog.Written;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes to one partition, one record at a time. After a failure it asks
 * for metadata, and like the Java client it never goes back to an older leader epoch.
 */
final class Writer {
    static final long REQUEST_TIMEOUT_MS = 3_000;
    private static final long DEFAULT_REQUEST_TIMEOUT_MS = 30_000;
    private static final long PAUSE_MS = 300;
    private static final long BACKOFF_MS = 100;

    private final World world;
    private final int partition;
    private final Kind kind;
    private final List<Long> acknowledged = new ArrayList<>();
    private PartitionRegistration known;
    private long number;
    private long attempt;
    private boolean isInFlight;
    private long sinceMs;
    private long longestWaitMs;

    enum Kind {
        /** With {@code request.timeout.ms=3000}. The logs of the simulation store its retries again. */
        IDEMPOTENT,
        ACKS_ALL,
        ACKS_ONE;

        int acks() {
            return this == ACKS_ONE ? 1 : -1;
        }
    }

    Writer(World world, int partition, Kind kind) {
        this.world = world;
        this.partition = partition;
        this.kind = kind;
        this.known = world.committed().state(partition);
        this.sinceMs = world.time.nowMs();
        world.clients.add(this);
    }

    void write() {
        number = world.nextNumber();
        sinceMs = world.time.nowMs();
        send();
    }

    long longestWaitMs() {
        return longestWaitMs;
    }

    void forgetWaits() {
        longestWaitMs = 0;
    }

    boolean hasWrittenSince(long atMs) {
        return sinceMs > atMs;
    }

    /** Acknowledged records that the present leader lacks. */
    long countLost() {
        Set<Long> kept = stored().collect(Collectors.toSet());
        return acknowledged.stream().filter(each -> !kept.contains(each)).count();
    }

    long countDuplicates() {
        List<Long> own = stored().filter(Set.copyOf(acknowledged)::contains).toList();
        return own.size() - own.stream().distinct().count();
    }

    private Stream<Long> stored() {
        int leader = world.committed().state(partition).leader();
        return world.node(leader).broker().replica(partition).log.records.stream()
                .map(Written::number);
    }

    void onDisconnected(int id) {
        if (isInFlight && known.leader() == id) {
            onAnswer(attempt, false);
        }
    }

    private void send() {
        long ofAttempt = attempt;
        long sent = number;
        if (known.leader() < 0 || !world.node(known.leader()).broker().servesClients()) {
            onAnswer(ofAttempt, false);
            return;
        }
        isInFlight = true;
        BrokerSide broker = world.node(known.leader()).broker();
        broker.withDisk(() -> broker.replica(partition).produce(kind, sent, isOk -> onAnswer(ofAttempt, isOk)));
        world.time.after(
                kind == Kind.IDEMPOTENT ? REQUEST_TIMEOUT_MS : DEFAULT_REQUEST_TIMEOUT_MS,
                () -> onAnswer(ofAttempt, false));
    }

    private void onAnswer(long ofAttempt, boolean isOk) {
        if (ofAttempt != attempt) {
            return;
        }
        attempt++;
        isInFlight = false;
        if (isOk) {
            long waitMs = world.time.nowMs() - sinceMs;
            if (waitMs > PAUSE_MS) {
                world.say("a write to %d has waited %d ms", partition, waitMs);
            }
            longestWaitMs = Math.max(longestWaitMs, waitMs);
            acknowledged.add(number);
            world.time.after(PAUSE_MS, this::write);
        } else {
            world.time.after(BACKOFF_MS, this::retry);
        }
    }

    /** Kind to the client in one point: it asks all brokers. Else luck in the choice of one would decide a comparison. */
    private void retry() {
        for (int id : World.BROKERS) {
            BrokerSide broker = world.node(id).broker();
            PartitionRegistration told = broker.metadata().state(partition);
            if (broker.servesClients() && !broker.hangs() && told.leaderEpoch() > known.leaderEpoch()) {
                known = told;
            }
        }
        send();
    }
}
