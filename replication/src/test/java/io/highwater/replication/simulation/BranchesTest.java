package io.highwater.replication.simulation;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulation must reach every branch of the rules, or it could not notice a mistake there. */
@Tag("long")
class BranchesTest {
    private static final int SEEDS = 100;
    private static final String TIERED = "no log here is tiered; see FollowerReplicaTest and the simulation of tiering";
    private static final String EMPTIED =
            "retention here leaves an in-sync replica some records; see LeaderReplicaTest";

    private static final String LINKS = "no broker here judges its links; see BrokenLinksTest and LeaderReplicaTest";

    private static final String COMPACTION = "no log here is compacted; see NewReplicasTest";

    /** Branches that the simulation cannot reach, and why. */
    private static final Map<String, String> UNREACHABLE = Map.ofEntries(
            entry(
                    "offset < log.logEndOffset() is true",
                    "only a log without leader epochs is cut before its first fetch; storage does not open such logs"),
            entry("leaderLogStart > logEndOffset is false", "a leader refuses only offsets that it does not have"),
            entry("!ownEnd.isDefined() is true", "a leader compares epochs only with a log that has one"),
            entry("follower == null is true", "no assignment changes between mayFetch and onFollowerFetch"),
            entry("askedEpoch == -1 is true", "followers always send their leader epoch"),
            entry("brokerEpoch != FollowerProgress.UNKNOWN is false", "followers always send their broker epoch"),
            entry(
                    "seen == FollowerProgress.UNKNOWN is true",
                    "a follower that has not fetched yet is hardly ever about to join"),
            entry("!end.isDefined() is true", "only consumers ask for an epoch that the leader does not know"),
            entry("fetchOffset > log.logEndOffset() is true", "only consumers send no epoch"),
            entry("registered != UNKNOWN is false", "brokers register before they fetch"),
            entry("!membership.isSilent(replicaId) is false", LINKS),
            entry("!follower.disconnectGrace().isDisconnected() is false", LINKS),
            entry("WriteWaits.refuses(membership, acks, maximalInSyncReplicas.size(), isUnderMin()) is true", LINKS),
            entry("caughtUpAtMs != expiredAtMs is false", "only step mode skips the lag limit; see LagTest"),
            entry("!hadRecords is false", EMPTIED),
            entry("inSyncReplicas, pending) is true", EMPTIED),
            entry("brokerEpoch == membership.brokerEpoch(replicaId) is true", EMPTIED),
            entry("brokerEpoch == membership.brokerEpoch(replicaId) is false", EMPTIED),
            entry("asked.fetchOffset() >= highWatermark is true", EMPTIED),
            entry("asked.fetchOffset() >= highWatermark is false", "only a restart takes an in-sync replica's records"),
            entry("fetchOffset < log.localStartOffset() is true", TIERED),
            entry("log.latestEpoch() > leaderEpoch is true", TIERED),
            entry("case MOVED_TO_TIER", TIERED),
            entry("!isStale(asked, log) is true", TIERED),
            entry("!isStale(asked, log) is false", TIERED),
            entry("remoteEndOffset > log.logEndOffset() is true", TIERED),
            entry("remoteEndOffset > log.logEndOffset() is false", TIERED),
            entry("isEstablished: follower != null is false", "a replica that is being added is assigned"));

    /** Methods that the simulation never calls, and why. */
    private static final Map<String, String> NOT_CALLED = Map.of(
            "holdsAcknowledgements",
                    "acks=1 is answered at once here; see HeldAcknowledgementsTest and the simulation of links",
            "removableBelow", COMPACTION,
            "isAwaitedByCompaction", COMPACTION);

    @Test
    @SuppressWarnings("unchecked")
    void theFirstSeedsReachEveryBranchOfTheRules() {
        Branches branches = new Branches(
                "FollowerReplica",
                "LeaderReplica",
                "LeaderRules",
                "LeaderAnswer",
                "Followers",
                "FollowerProgress",
                "DisconnectGrace");
        ChangedClasses classes = branches.classes();
        LongFunction<String> trial = classes.create(SeedRun.class, LongFunction.class);
        Supplier<Set<Integer>> reached = classes.create(ReachedBranches.class, Supplier.class);

        List<String> missing = branches.names();
        for (long seed = 0; seed < SEEDS && !missing.isEmpty(); seed++) {
            assertThat(trial.apply(seed)).isEmpty();
            // Only these add replicas to a partition that has fewer than its minimum.
            assertThat(trial.apply(Simulation.NARROW_SEEDS + seed)).isEmpty();
            missing = missing(branches, reached.get());
        }

        assertThat(missing).as("not reached within %d seeds", SEEDS).isEmpty();
    }

    private static List<String> missing(Branches branches, Set<Integer> reached) {
        List<String> missing = new ArrayList<>();
        for (int branch = 0; branch < branches.names().size(); branch++) {
            String name = branches.names().get(branch);
            if (!reached.contains(branch)
                    && UNREACHABLE.keySet().stream().noneMatch(name::endsWith)
                    && NOT_CALLED.keySet().stream().noneMatch(method -> name.contains(" " + method + ": "))) {
                missing.add(name);
            }
        }
        return missing;
    }
}
