package io.highwater.replication.simulation;

import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.InSyncReplicasProposal.Cause;
import io.highwater.replication.simulation.Image.Registration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Observes all events of a simulation and knows which records are committed, which dead brokers had a copy of them, and
 * so whether they may be lost. Does not influence the simulation. {@link Invariant}s use it after every event.
 */
final class CommitHistory {
    /** After this many lag limits without an early removal of a follower, the leader's grace period is short again. */
    private static final int SHORT_AGAIN_AFTER_LAGS = 10;

    private final SimulatedCluster cluster;

    /** All committed records from offset 0, except for permitted losses. */
    final List<Entry> committed = new ArrayList<>();

    /** The record of each leader epoch and offset. */
    final Map<Long, Entry> written = new HashMap<>();

    /** The first process that has led in each epoch. */
    final Map<Integer, String> leaders = new HashMap<>();

    /** High watermark of the leader of each epoch before this event. */
    final Map<Integer, Long> commitsBefore = new HashMap<>();

    /** Sequence number of the last committed record of each idempotent producer. */
    final Map<String, Integer> newestSequences = new HashMap<>();

    // what the current event has done

    final List<Append> appends = new ArrayList<>();
    final List<Ack> acks = new ArrayList<>();
    final List<Read> reads = new ArrayList<>();
    final List<Cut> cuts = new ArrayList<>();
    final List<Proposed> proposals = new ArrayList<>();
    final List<PartitionRegistration> decisions = new ArrayList<>();

    @Nullable
    String loss;

    int committedBefore;

    /** The highest log start offset of a leader: all below is deleted. */
    long deletedBelow;

    // which records may be lost

    private final Map<Integer, Death> deaths = new HashMap<>();
    private final TreeMap<Integer, Election> elections = new TreeMap<>();

    /** Brokers whose log still contains records of a permitted loss, with the first such offset. */
    private final Map<Integer, Long> astray = new HashMap<>();

    /** Leaders of older epochs do not know yet about the last permitted loss. */
    private int firstValidEpoch;

    private long lostFrom;

    /**
     * The latest leader epoch that has begun. A leader that begins an older one now cannot know what was committed
     * since.
     */
    private int latestLeaderEpoch;

    private final Map<String, EarlyRemovals> removed = new HashMap<>();

    private int permittedLosses;
    private int acknowledged;

    record Append(SimulatedBroker broker, long offset, Entry entry, boolean asLeader) {}

    record Ack(Produce request, long baseOffset) {}

    record Read(SimulatedBroker server, long offset, Entry entry, long highWatermark) {}

    record Cut(SimulatedBroker broker, long offset, List<Entry> records, long highWatermark, long keptFrom) {}

    record Proposed(SimulatedBroker leader, InSyncReplicasProposal proposal) {}

    /** How often a leader has removed a disconnected follower in one epoch, and when it did last, by its clock. */
    record EarlyRemovals(int times, long atMs) {}

    /** An unclean shutdown of a broker that had all records below {@code upTo}. */
    private record Death(long brokerEpoch, long upTo) {}

    /**
     * Which committed records the leader of one epoch may lack: all after an unclean election, else those below
     * {@code mayLackBelow}.
     */
    private record Election(boolean unclean, long mayLackBelow) {}

    private static final Election CLEAN = new Election(false, 0);

    CommitHistory(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    // events

    void onAppended(SimulatedBroker broker, long offset, Entry entry, boolean asLeader) {
        appends.add(new Append(broker, offset, entry, asLeader));
    }

    void onAnswered(SimulatedBroker leader, Produce request, Produced produced) {
        if (request.acks() == -1 && produced.isGood() && isValid(leader)) {
            acks.add(new Ack(request, produced.baseOffset()));
            acknowledged++;
        }
    }

    void onRead(SimulatedBroker server, long offset, Fetched fetched) {
        if (isValid(server) && !astray.containsKey(server.id)) {
            for (int i = 0; i < fetched.records().size(); i++) {
                reads.add(new Read(
                        server,
                        offset + i,
                        fetched.records().get(i),
                        fetched.answer().highWatermark()));
            }
        }
    }

    /** A follower is about to truncate its log to {@code offset}. */
    void onCutting(SimulatedBroker broker, long offset, long keptFrom) {
        SimulatedLog log = broker.log();
        long from = Math.max(offset, Math.max(deletedBelow, log.logStartOffset()));
        cuts.add(new Cut(
                broker, from, log.read(from, log.logEndOffset(), Integer.MAX_VALUE), broker.highWatermark(), keptFrom));
    }

    /** A leader deletes records at the start of its log. */
    void onDeleted(long newLogStart) {
        deletedBelow = Math.max(deletedBelow, newLogStart);
    }

    void onProposed(SimulatedBroker leader, InSyncReplicasProposal proposal) {
        proposals.add(new Proposed(leader, proposal));
    }

    void onDied(SimulatedBroker broker) {
        writeOff(broker, broker.brokerEpoch());
    }

    /** The records of {@code broker} do not count any more, until it is in sync again with a newer broker epoch. */
    private void writeOff(SimulatedBroker broker, long brokerEpoch) {
        long same = sameAsCommitted(broker);
        long upTo = same == committed.size() ? broker.log().logEndOffset() : same;
        deaths.merge(
                broker.id,
                new Death(brokerEpoch, upTo),
                (older, newer) ->
                        new Death(Math.max(older.brokerEpoch, newer.brokerEpoch), Math.max(older.upTo, newer.upTo)));
    }

    void onDecided(PartitionRegistration before, PartitionRegistration after, Map<Integer, Registration> brokers) {
        decisions.add(after);
        if (after.leaderEpoch() != before.leaderEpoch() && after.leader() != -1) {
            // If the previous leader has not begun to lead, the new one may lack the same records.
            Election inherited = unjudged(after.leaderEpoch());
            elections.put(
                    after.leaderEpoch(),
                    new Election(
                            after.unclean() || inherited.unclean, Math.max(mayBeLostBelow(), inherited.mayLackBelow)));
        }
        if (after.unclean() && after.leaderEpoch() != before.leaderEpoch()) {
            cluster.brokers.stream()
                    .filter(broker -> broker.id != after.leader())
                    .forEach(broker -> writeOff(broker, broker.brokerEpoch() - 1));
        }
        for (int member : after.inSync()) {
            Death death = deaths.get(member);
            if (death != null && brokers.getOrDefault(member, Image.UNKNOWN).epoch() > death.brokerEpoch) {
                deaths.remove(member);
            }
        }
    }

    /** A broker begins to lead: committed records that it does not have are lost. */
    void onLeading(SimulatedBroker broker, int epoch) {
        leaders.putIfAbsent(epoch, broker.process());
        Election election = elections.getOrDefault(epoch, CLEAN);
        long same = sameAsCommitted(broker);
        boolean overtaken = epoch < latestLeaderEpoch;
        latestLeaderEpoch = Math.max(latestLeaderEpoch, epoch);
        if (overtaken) {
            return;
        }
        if (election.unclean) {
            lose(same, epoch, broker);
            // After an unclean election the records below the leader's high watermark are committed, whatever the
            // number of copies.
            observe();
            committedBefore = committed.size();
            committed.forEach(this::count);
            // Brokers that were written off for it count as dead brokers that had these records.
            deaths.replaceAll((id, death) ->
                    id == broker.id ? death : new Death(death.brokerEpoch, Math.max(death.upTo, committed.size())));
        } else if (same == committed.size() && broker.log().logEndOffset() < deletedBelow) {
            // The records there were deleted. But another leader, whose log begins lower, may write others at the same
            // offsets.
            lose(same, epoch, broker);
        } else if (committed.size() <= election.mayLackBelow
                && (same < committed.size() || broker.log().logEndOffset() < election.mayLackBelow)) {
            // An older leader that does not know of the loss may still commit records with copies that are lost.
            lose(same, epoch, broker);
        } else if (same < committed.size()) {
            loss = broker.id + " leads in epoch " + epoch + " without "
                    + committed.subList((int) same, committed.size()) + "; only what lies below "
                    + election.mayLackBelow + " may be lost";
        }
    }

    private void lose(long same, int epoch, SimulatedBroker leader) {
        SimulatedLog log = leader.log();
        long from = Math.min(same, log.logEndOffset());
        if (from < committed.size()) {
            cluster.say("-- permitted loss: committed records from %d on", from);
            permittedLosses++;
        }
        committed.subList((int) from, committed.size()).clear();
        committedBefore = Math.min(committedBefore, committed.size());
        firstValidEpoch = Math.max(firstValidEpoch, epoch);
        lostFrom = from;
        // This leader's log may begin at a lower offset than that of another leader before: its records there are
        // valid.
        for (long offset = log.logStartOffset(); offset < Math.min(from, deletedBelow); offset++) {
            committed.set((int) offset, log.get(offset));
        }
        if (log.logEndOffset() < deletedBelow) {
            deletedBelow = log.logStartOffset();
        }
        deletedBelow = Math.max(deletedBelow, log.logStartOffset());
        for (SimulatedBroker broker : cluster.brokers) {
            broker.log().compareAgainFrom(Math.min(from, deletedBelow));
            boolean startsLater = broker.log().logStartOffset() > deletedBelow;
            if (broker != leader && (startsLater || broker.log().logEndOffset() > from)) {
                astray.put(broker.id, from);
            }
        }
        // The leader may not know the producers of deleted records any more, so a producer may send these again.
        newestSequences.clear();
        committed.stream().skip(deletedBelow).forEach(this::count);
    }

    // queries

    /** Called first after every event: adds what valid leaders have committed. */
    void observe() {
        for (SimulatedBroker broker : cluster.brokers) {
            if (!isValid(broker)) {
                astray.putIfAbsent(broker.id, lostFrom);
            }
        }
        astray.entrySet().removeIf(lost -> isBack(cluster.broker(lost.getKey()), lost.getValue()));
        for (SimulatedBroker broker : cluster.brokers) {
            if (broker.isUp() && broker.leading() != null && isValid(broker)) {
                SimulatedLog log = broker.log();
                while (committed.size() < log.logStartOffset()) {
                    committed.add(Entry.DELETED);
                    deletedBelow = committed.size();
                }
                for (long offset = committed.size(); offset < broker.highWatermark() && log.has(offset); offset++) {
                    committed.add(log.get(offset));
                }
            }
        }
    }

    private boolean isBack(SimulatedBroker broker, long lostFrom) {
        boolean knowsOfTheLoss = broker.log().logEndOffset() <= lostFrom || (broker.isUp() && isValid(broker));
        return knowsOfTheLoss && broker.highWatermark() <= broker.log().sameAs(committed, deletedBelow);
    }

    /** Called last after every event. */
    void endEvent() {
        for (Append append : appends) {
            written.put(key(append.entry, append.offset), append.entry);
        }
        for (int offset = committedBefore; offset < committed.size(); offset++) {
            count(committed.get(offset));
        }
        committedBefore = committed.size();
        for (SimulatedBroker broker : cluster.brokers) {
            if (broker.isUp() && broker.leading() != null) {
                commitsBefore.put(broker.leaderEpoch(), broker.highWatermark());
            }
        }
        for (Proposed proposed : proposals) {
            if (proposed.proposal.cause() == Cause.DISCONNECTED) {
                for (int follower : proposed.proposal.replicas()) {
                    EarlyRemovals before = removed(proposed.leader, follower);
                    long nowMs = proposed.leader.clockMs();
                    boolean forgotten = nowMs - before.atMs > SHORT_AGAIN_AFTER_LAGS * cluster.settings.maxLagMs();
                    removed.put(
                            key(proposed.leader, follower), new EarlyRemovals(forgotten ? 1 : before.times + 1, nowMs));
                }
            }
        }
        appends.clear();
        acks.clear();
        reads.clear();
        cuts.clear();
        proposals.clear();
        decisions.clear();
    }

    private void count(Entry entry) {
        newestSequences.put(entry.producer(), entry.sequence());
    }

    EarlyRemovals removed(SimulatedBroker leader, int follower) {
        return removed.getOrDefault(key(leader, follower), new EarlyRemovals(0, 0));
    }

    private static String key(SimulatedBroker leader, int follower) {
        return leader.id + " " + leader.life() + " " + leader.leaderEpoch() + " " + follower;
    }

    static long key(Entry entry, long offset) {
        return ((long) entry.leaderEpoch() << 32) | offset;
    }

    private long sameAsCommitted(SimulatedBroker broker) {
        return Math.min(broker.log().sameAs(committed, deletedBelow), committed.size());
    }

    /** Whether {@code broker} is dead and had a copy of the record at {@code offset}. */
    boolean diedWith(SimulatedBroker broker, long offset) {
        Death death = deaths.get(broker.id);
        return death != null && death.upTo > offset;
    }

    /** Whether this in-sync replica is dead, even if the controller does not know it yet. */
    boolean isDead(int brokerId) {
        return deaths.containsKey(brokerId);
    }

    /** Whether the last elected leader may lack committed records, and has not begun to lead yet. */
    boolean isUnjudged(PartitionRegistration state) {
        Election election = unjudged(state.leaderEpoch());
        return election.unclean || committed.size() <= election.mayLackBelow;
    }

    private Election unjudged(int upToEpoch) {
        Map.Entry<Integer, Election> last = elections.floorEntry(upToEpoch);
        return last == null || last.getKey() <= latestLeaderEpoch ? CLEAN : last.getValue();
    }

    /** Whether a broker knows of the last permitted loss. */
    boolean isValid(SimulatedBroker broker) {
        return broker.leaderEpoch() >= firstValidEpoch;
    }

    /** Whether a leader has ever begun without records that may have been committed. */
    boolean hasLost() {
        return firstValidEpoch > 0;
    }

    boolean isAstray(SimulatedBroker broker) {
        return astray.containsKey(broker.id);
    }

    /** The next offset with records for a consumer that cannot continue at {@code position}. */
    long readableFrom(long position) {
        int leader = cluster.controller.image().partition().leader();
        long start = leader == -1 ? 0 : cluster.broker(leader).log().logStartOffset();
        return Math.min(Math.max(position, start), committed.size());
    }

    /** All below may be deleted: it does not contain the last record of an idempotent producer. */
    long oldestNeeded() {
        Map<String, Integer> newest = new HashMap<>();
        for (int offset = 0; offset < committed.size(); offset++) {
            if (committed.get(offset).producer().startsWith(Simulation.IDEMPOTENT)) {
                newest.put(committed.get(offset).producer(), offset);
            }
        }
        return newest.values().stream().min(Integer::compare).orElse(0);
    }

    /** A record may be lost only if at least {@code min.insync.replicas} brokers have died that had it. */
    private long mayBeLostBelow() {
        long[] upTos =
                deaths.values().stream().mapToLong(death -> death.upTo).sorted().toArray();
        int needed = cluster.minInSync();
        return upTos.length < needed ? 0 : upTos[upTos.length - needed];
    }

    int permittedLosses() {
        return permittedLosses;
    }

    int acknowledged() {
        return acknowledged;
    }
}
