package io.highwater.coordination.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.coordination.delivery.ListedBatches.Batch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Members, a leader and a share coordinator in one thread. Members accept, release, reject, renew, sleep and die;
 * leaders crash; updates come late, twice or never; the log is compacted and cut. A seed always gives the same run.
 */
final class DeliverySimulation {
    private static final List<String> MEMBERS = List.of("a", "b", "c", "d");
    private static final int MAX_BATCH = 8;
    private static final int LOCK_MS = 1_000;

    /** A rule that the leader breaks, to show that the simulation notices. */
    enum Mutation {
        NONE,
        CONFIRMS_BEFORE_STORED,
        TAKES_LOST_UPDATES_AS_STORED,
        NEVER_EXPIRES_LOCKS,
        SKIPS_DEAD_LETTERS
    }

    private record Write(int epoch, StateUpdate update) {}

    private record Pending(long version, List<Long> accepted, List<Long> rejected) {}

    private record Lock(String member, long untilMs) {}

    private final Random random;
    private final Mutation mutation;
    private final DeliveryLimits limits;
    private final SimulatedCoordinator coordinator = new SimulatedCoordinator();
    private final List<Batch> log = new ArrayList<>();
    private final List<Write> network = new ArrayList<>();
    private final List<Pending> pending = new ArrayList<>();

    /** What members believe that they hold. */
    private final Map<String, TreeSet<Long>> received = new HashMap<>();

    // What the invariants know.
    private final Map<Long, Lock> locks = new HashMap<>();
    private final Set<Long> confirmed = new HashSet<>();
    private final Set<Long> confirmedRejections = new HashSet<>();
    private final Set<Long> deadLetters = new HashSet<>();
    private final Set<Long> mustBeDelivered = new HashSet<>();
    private final Set<Long> neverDeliverable = new HashSet<>();

    private InFlightRecords leader;
    private int epoch;
    private long logStartOffset;
    private long logEndOffset;
    private long nowMs;

    DeliverySimulation(long seed, Mutation mutation) {
        this.random = new Random(seed);
        this.mutation = mutation;
        this.limits = new DeliveryLimits(2 + random.nextInt(4), 10 + random.nextInt(40), LOCK_MS, true, true);
        this.leader = coordinator.read(epoch, limits);
        MEMBERS.forEach(member -> received.put(member, new TreeSet<>()));
    }

    void run(int steps) {
        for (int i = 0; i < steps; i++) {
            step(MEMBERS.get(random.nextInt(MEMBERS.size())));
        }
        calm();
        assertThat(coordinator.startOffset()).as("all is finished").isEqualTo(logEndOffset);
        assertThat(mustBeDelivered).as("never delivered").isEmpty();
        assertThat(deadLetters).as("dead letters").containsAll(confirmedRejections);
    }

    private void step(String member) {
        int dice = random.nextInt(100);
        if (dice < 12) {
            append();
        } else if (dice < 37) {
            fetch(new AcquireRequest(member, 1 + random.nextInt(12), 5, random.nextBoolean()));
        } else if (dice < 62) {
            acknowledge(member, () -> List.of(AcknowledgeType.values()).get(Math.max(1, random.nextInt(7) - 2)));
        } else if (dice < 72) {
            network.add(new Write(epoch, leader.update()));
        } else if (dice < 86) {
            deliverAnyWrite();
        } else if (dice < 90) {
            writeDeadLetters();
        } else if (dice < 94) {
            pass(random.nextInt(LOCK_MS / 2));
        } else if (dice < 96) {
            leader.onMemberLeft(member, limits);
            locks.values().removeIf(lock -> lock.member().equals(member));
        } else if (dice < 98) {
            removeRecords();
        } else {
            leader = coordinator.read(++epoch, limits);
            pending.clear();
            locks.clear();
        }
    }

    private void append() {
        Batch batch = new Batch(logEndOffset, logEndOffset + random.nextInt(MAX_BATCH), random.nextInt(6) > 0);
        log.add(batch);
        logEndOffset = batch.lastOffset() + 1;
        offsetsOf(batch).forEach((batch.isDeliverable() ? mustBeDelivered : neverDeliverable)::add);
    }

    /** Retention takes the first batch, or compaction any but the last. */
    private void removeRecords() {
        if (log.size() > 1) {
            boolean isRetention = random.nextBoolean();
            Batch removed = log.remove(isRetention ? 0 : random.nextInt(log.size() - 1));
            logStartOffset = isRetention ? removed.lastOffset() + 1 : logStartOffset;
            offsetsOf(removed).forEach(mustBeDelivered::remove);
            offsetsOf(removed).forEach(neverDeliverable::add);
        }
    }

    private void fetch(AcquireRequest request) {
        leader.onLogStartOffset(logStartOffset);
        long room = random.nextInt(4) == 0 ? random.nextInt(3) : Long.MAX_VALUE;
        long offset = leader.nextFetchOffset(limits, room);
        if (offset == InFlightRecords.NONE) {
            return;
        }
        LogBatches batches = new ListedBatches(log, offset, 1 + random.nextInt(6));
        long endBefore = leader.endOffset();
        List<AcquiredRange> acquired = leader.acquire(request, offset, batches, limits, room, nowMs);
        for (AcquiredRange range : acquired) {
            assertThat(range.deliveryCount()).isBetween(1, limits.maxDeliveries());
            if (range.lastOffset() >= endBefore) {
                assertThat(range.lastOffset() - leader.startOffset()).isLessThan(limits.maxInFlight() + MAX_BATCH);
            }
            LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                    .forEach(each -> onDelivered(request.member(), each));
        }
        if (!request.wholeBatches()) {
            assertThat(acquired.stream().mapToLong(AcquiredRange::size).sum())
                    .isLessThanOrEqualTo(request.maxRecords());
        }
    }

    private void onDelivered(String member, long offset) {
        require(!confirmed.contains(offset), offset, "is delivered after its acknowledgement was confirmed");
        require(!neverDeliverable.contains(offset), offset, "is delivered, but is no record for consumers");
        require(!deadLetters.contains(offset), offset, "is delivered after it went to the dead-letter queue");
        Lock former = locks.put(offset, new Lock(member, nowMs + LOCK_MS));
        require(former == null || former.untilMs() <= nowMs, offset, "is held by two members");
        mustBeDelivered.remove(offset);
        Objects.requireNonNull(received.get(member)).add(offset);
    }

    private void acknowledge(String member, Supplier<AcknowledgeType> choice) {
        List<Acknowledgement> all = new ArrayList<>();
        TreeSet<Long> own = Objects.requireNonNull(received.get(member));
        for (int left = 1 + random.nextInt(2 * MAX_BATCH); left > 0 && !own.isEmpty(); left--) {
            long offset = own.pollFirst();
            all.add(new Acknowledgement(offset, offset, choice.get()));
        }
        long startOffset = leader.startOffset();
        if (leader.acknowledge(member, all, limits, nowMs) != null) {
            return;
        }
        Pending waiting = new Pending(leader.version(), new ArrayList<>(), new ArrayList<>());
        for (Acknowledgement each : all) {
            long offset = each.firstOffset();
            if (offset >= startOffset) {
                Lock lock = locks.remove(offset);
                require(lock != null && lock.member().equals(member), offset, "is acknowledged without its lock");
            }
            if (each.type() == AcknowledgeType.RENEW && offset >= startOffset) {
                locks.put(offset, new Lock(member, nowMs + LOCK_MS));
                own.add(offset);
            } else if (each.type() == AcknowledgeType.REJECT && offset >= startOffset) {
                waiting.rejected().add(offset);
            } else if (each.type() == AcknowledgeType.ACCEPT) {
                waiting.accepted().add(offset);
            }
        }
        pending.add(waiting);
        confirm(mutation == Mutation.CONFIRMS_BEFORE_STORED ? Long.MAX_VALUE : leader.storedVersion());
    }

    private void deliverAnyWrite() {
        if (network.isEmpty()) {
            return;
        }
        int index = random.nextInt(network.size());
        Write write = random.nextInt(5) == 0 ? network.get(index) : network.remove(index);
        boolean isStored = random.nextInt(8) > 0 && coordinator.write(write.epoch(), write.update());
        boolean isAnswered = write.epoch() == epoch && random.nextInt(8) > 0;
        if (isAnswered && (isStored || mutation == Mutation.TAKES_LOST_UPDATES_AS_STORED)) {
            leader.onStored(write.update().version());
            confirm(leader.storedVersion());
        }
    }

    private void confirm(long upToVersion) {
        for (Pending each : pending) {
            if (each.version() <= upToVersion) {
                confirmed.addAll(each.accepted());
                confirmed.addAll(each.rejected());
                confirmedRejections.addAll(each.rejected());
            }
        }
        pending.removeIf(each -> each.version() <= upToVersion);
    }

    private void writeDeadLetters() {
        for (DeadLetters letters : leader.deadLetters()) {
            if (mutation != Mutation.SKIPS_DEAD_LETTERS) {
                LongStream.rangeClosed(letters.firstOffset(), letters.lastOffset())
                        .forEach(deadLetters::add);
            }
            leader.onDeadLettersDone(letters.firstOffset(), letters.lastOffset());
        }
    }

    private void pass(long ms) {
        nowMs += ms;
        if (mutation != Mutation.NEVER_EXPIRES_LOCKS && leader.nextDeadlineMs().orElse(Long.MAX_VALUE) <= nowMs) {
            leader.onTick(limits, nowMs);
        }
    }

    /** The faults end, and one member accepts all. */
    private void calm() {
        pass(LOCK_MS);
        for (long round = 0; round <= 3 * logEndOffset && coordinator.startOffset() < logEndOffset; round++) {
            fetch(new AcquireRequest("a", 10, 5, true));
            while (!Objects.requireNonNull(received.get("a")).isEmpty()) {
                acknowledge("a", () -> AcknowledgeType.ACCEPT);
            }
            pass(LOCK_MS);
            StateUpdate update = leader.update();
            assertThat(coordinator.write(epoch, update)).isTrue();
            leader.onStored(update.version());
            confirm(update.version());
            writeDeadLetters();
        }
    }

    private static LongStream offsetsOf(Batch batch) {
        return LongStream.rangeClosed(batch.firstOffset(), batch.lastOffset());
    }

    private static void require(boolean holds, long offset, String otherwise) {
        if (!holds) {
            throw new AssertionError("offset " + offset + " " + otherwise);
        }
    }
}
