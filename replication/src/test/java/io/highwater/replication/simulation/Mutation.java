package io.highwater.replication.simulation;

import java.util.function.LongFunction;

/**
 * Wrong rules, which earlier releases of Kafka had or which a careless change could introduce. Each is an edit of the
 * source of the right rule.
 */
enum Mutation {
    /** Before KIP-101: a new follower truncates its log to its own high watermark and does not compare the rest. */
    TRUNCATES_TO_THE_HIGH_WATERMARK(
            "FollowerReplica",
            "return hasEpochs ? logEndOffset : highWatermark;",
            "return highWatermark;",
            "                        log.latestEpoch(),",
            "                        -1,",
            "|| asked.lastFetchedEpoch() != log.latestEpoch()",
            ""),
    /** Before KIP-279: truncates to the leader's end offset without checking to which epoch it belongs. */
    BELIEVES_AN_OFFSET_WITHOUT_ITS_EPOCH(
            "FollowerReplica",
            "private boolean halted;",
            "private boolean halted; private int comparedInEpoch = -1;",
            "EpochEnd diverging = answer.diverging();",
            "EpochEnd diverging = answer.diverging(); comparedInEpoch = asked.leaderEpoch();",
            "log.endOffsetFor(diverging.epoch())",
            "EpochEnd.UNDEFINED",
            "                        log.latestEpoch(),",
            "                        comparedInEpoch == leaderEpoch ? -1 : log.latestEpoch(),",
            "|| asked.lastFetchedEpoch() != log.latestEpoch()",
            ""),
    REPAIRS_WITH_RECORDS_OF_ANOTHER_EPOCH("recovery/RepairRules", "batch.leaderEpoch() != batch.ownEpoch()", "false"),
    COPIES_THE_HOLE_OF_ANOTHER_REPLICA(
            "recovery/RepairRules", "COMPLETE -> batch.firstOffset() == next", "COMPLETE -> true"),
    GIVES_UP_WHAT_AN_ABSENT_REPLICA_HAS("recovery/RepairRules", "shortfalls.contains(Shortfall.SILENT)", "false"),
    /** A new process takes the roles of its predecessor, until it has registered. */
    LEADS_BEFORE_IT_HAS_REGISTERED(
            "Membership",
            "return brokerEpoch(brokerId) == epochOfProcess;",
            "return epochOfProcess == -1 || brokerEpoch(brokerId) == epochOfProcess;"),
    /** As Kafka: a truncation destroys committed records. */
    KEEPS_NOTHING_ASIDE("FollowerReplica", "from < highWatermark ? from : -1", "-1"),

    ELECTS_BY_LENGTH_ALONE("recovery/LogElection", ".thenComparingInt(LogExtent::lastEpoch)", ""),

    /** A newer epoch wins, although other records were committed in its place. */
    ELECTS_A_DEAD_END("recovery/LogExtent", " || isDeadEnd", ""),

    ELECTS_BY_EPOCH_ALONE("recovery/LogElection", ".thenComparingLong(LogExtent::logEndOffset)", ""),

    /** Takes the end of any flush for the end of all. */
    COMMITS_BEFORE_ITS_FLUSH("LeaderReplica", "offset >= flushEndOffset", "true"),
    /** A new leader takes what it has fetched for flushed. */
    COMMITS_AN_INHERITED_END_UNFLUSHED("LeaderReplica", "flushedOffset < logEndOffset", "false"),
    /** Commits without waiting for replicas that are about to join. */
    COUNTS_ONLY_THE_AGREED(
            "LeaderRules",
            "return follower.inMaximalSet() || leader.isAboutToJoin(follower, nowMs);",
            "return leader.inSyncReplicas().contains(follower.replicaId());"),
    /** Before KIP-966: commits with fewer in-sync replicas than the minimum. */
    COMMITS_BELOW_THE_MINIMUM("LeaderRules", "return inSyncReplicas >= minInSyncReplicas;", "return true;"),
    /** Before KIP-903: a replica joins although it may have crashed since it was in sync. */
    ACCEPTS_ANY_BROKER_EPOCH("LeaderRules", "return follower.brokerEpoch();", "return FollowerProgress.UNKNOWN;"),
    /**
     * Lets a follower join that has what this leader has committed, but not what earlier leaders may have committed.
     */
    FORGETS_WHERE_ITS_EPOCH_BEGAN(
            "LeaderRules",
            "return followerEnd >= highWatermark && followerEnd >= epochStartOffset;",
            "return followerEnd >= highWatermark;"),
    LETS_ANY_FOLLOWER_JOIN(
            "LeaderRules", "return followerEnd >= highWatermark && followerEnd >= epochStartOffset;", "return true;"),
    /** As Kafka: discards a proposal when metadata arrives that repeats an older answer. */
    FORGETS_PENDING_CHANGE_ON_KNOWN_METADATA(
            "LeaderRules",
            "return leadership.leaderEpoch() > leaderEpoch || leadership.partitionEpoch() > partitionEpoch;",
            "return true;"),
    /**
     * As Kafka 4.4: counts an in-sync replica that has restarted, although the leader has no metadata about that yet.
     */
    COUNTS_UNKNOWN_BROKER_EPOCHS("LeaderRules", "return follower.hasKnownBrokerEpoch(membership);", "return true;"),
    /** A replica that is proposed to leave no longer counts, although the controller has not agreed yet. */
    SHRINKS_AT_ONCE(
            "LeaderReplica", "if (cause == Cause.CAUGHT_UP) {\n            // Those", "{\n            // Those"),
    /** An answer to an older proposal is used for the pending one. */
    TAKES_ANY_ANSWER_TO_A_PROPOSAL(
            "LeaderReplica",
            "if (!proposal.equals(pending)) {\n            return false;",
            "if (pending == null) {\n            return false;"),
    COMPARES_LOGS_BY_OFFSET_ALONE(
            "LeaderAnswer",
            "if (end.epoch() < lastFetchedEpoch || end.offset() < fetchOffset) {",
            "if (end.offset() < fetchOffset) {"),
    /** A follower that has lost records still counts as having them. */
    PROGRESS_NEVER_GOES_BACK(
            "FollowerProgress",
            "        logEndOffset = fetchOffset;",
            "        logEndOffset = Math.max(logEndOffset, fetchOffset);"),
    APPENDS_ANSWERS_OF_OLDER_EPOCHS(
            "FollowerReplica", "return asked.leaderEpoch() != leaderEpoch\n                || ", "return "),
    ANSWERS_FETCHES_WITH_OLD_BROKER_EPOCHS("LeaderReplica", "return Refusal.STALE_BROKER_EPOCH;", "return null;"),
    APPENDS_ANSWERS_FOR_ANOTHER_LOG_END("FollowerReplica", "|| asked.fetchOffset() != log.logEndOffset()", ""),
    /** After any offset out of range, the leader's whole log is copied. */
    DROPS_ITS_LOG_WHEN_OUT_OF_RANGE(
            "FollowerReplica",
            "return truncateOrRestart(leaderLogEnd, leaderLogStart, log);",
            "return FollowerAction.restartAt(leaderLogStart);"),
    KEEPS_ITS_HIGH_WATERMARK_WHEN_TRUNCATED(
            "FollowerReplica", "highWatermark = Math.min(highWatermark, logEndOffset);", ""),
    REFUSES_BY_THE_PROPOSED_SET(
            "LeaderReplica",
            "acks == -1 && isUnderMin()",
            "acks == -1 && maximalInSyncReplicas.size() < minInSyncReplicas()"),
    /** A leader that is elected again keeps the start offset of its previous epoch. */
    KEEPS_WHERE_ITS_FORMER_EPOCH_BEGAN(
            "LeaderReplica", "            epochStartOffset = logEndOffset;\n            for", "            for"),
    COMMITS_BY_THE_PROPOSED_SET(
            "LeaderReplica", "mayCommit(inSyncReplicas.size()", "mayCommit(maximalInSyncReplicas.size()"),
    ACCEPTS_OLD_METADATA("LeaderReplica", "if (leadership.partitionEpoch() < partitionEpoch) {", "if (false) {"),
    /** As Kafka 4.4: a reassignment may end with fewer in-sync replicas than the minimum. */
    ENDS_REASSIGNMENTS_TOO_EARLY("LeaderReplica", "&& !endsReassignmentTooEarly(follower)", ""),
    /** A new replica that has left the ISR no longer counts, although the controller may elect it. */
    COMMITS_WITHOUT_AN_ELIGIBLE_NEW_REPLICA(
            "LeaderReplica",
            "|| latest.eligibleLeaderReplicas().contains(replicaId)",
            "",
            "follower.wasInSync()",
            "inSyncReplicas.contains(replicaId)"),
    /** An empty log counts as a log with all records before its start. */
    LETS_AN_EMPTY_LOG_BEGIN_ANYWHERE("LeaderReplica", "asked.isOfEmptyLog() && ", "false && "),
    /** A follower whose whole log was truncated continues there, without the leader's earlier records. */
    CONTINUES_WHERE_NOTHING_REMAINS("FollowerReplica", "return nothingRemains ? ", "return false ? ");

    private final String source;

    @SuppressWarnings("ImmutableEnumChecker") // never changed
    private final String[] edits;

    /** @param edits pairs of old text and new text */
    Mutation(String source, String... edits) {
        this.source = source;
        this.edits = edits;
    }

    /** The simulation with this one rule broken. */
    ChangedClasses classes() {
        return ChangedClasses.edited(source, edits);
    }

    /** The first of this many seeds that fails, -1 if none does. */
    @SuppressWarnings("unchecked")
    long caughtBy(int seeds) {
        ChangedClasses classes = classes();
        // The simulation must notice the harm itself, without help from the assertions of the rules.
        classes.setDefaultAssertionStatus(false);
        LongFunction<String> trial = classes.create(SeedRun.class, LongFunction.class);
        long first = source.equals("recovery/RepairRules") ? Simulation.DAMAGING_SEEDS : 0;
        first = this == COMMITS_WITHOUT_AN_ELIGIBLE_NEW_REPLICA ? Simulation.NARROW_SEEDS : first;
        for (long seed = first; seed < first + seeds; seed++) {
            if (!trial.apply(seed).isEmpty()) {
                return seed;
            }
        }
        return -1;
    }
}
