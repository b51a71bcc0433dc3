package io.highwater.broker.partition;

import io.highwater.replication.LeaderReplica;
import io.highwater.storage.log.SharedLog;
import java.util.ArrayList;
import java.util.List;

/**
 * The followers of an idle partition whose fetches skip it, so that a fetch costs nothing for such partitions. The
 * skipped fetches are all equal, so the leader learns of the last one before it is asked or told anything else. Guarded
 * by the partition's lock. Hot.
 *
 * <p>Without rests, an idle broker's work would grow with its partitions. The lock checks after each change whether a
 * follower has something to learn, so no event has to remember to wake one. Looking at idle partitions only every few
 * seconds would make their followers seem silent for that long.
 *
 * <p>The partitions of a follower with a {@code replica.fetch.min.bytes} above 1 do not rest. A topic's count of fetch
 * requests leaves out the fetches that have skipped it.
 */
final class RestingFollowers {
    private final ReplicaRole role;
    private final SharedLog log;

    /** One for each follower, when the lock is released. */
    private final List<Resting> all = new ArrayList<>(0);

    private static final class Resting {
        final FetchSpec.Follower follower;
        final long offset;
        final int leaderEpoch;
        final long logStartOffset;
        final RestingFetch fetch;
        long countedMs;
        boolean isReplaced;

        Resting(FetchSpec.Follower follower, int leaderEpoch, FetchOutcome told, RestingFetch fetch) {
            this.follower = follower;
            this.offset = told.highWatermark();
            this.leaderEpoch = leaderEpoch;
            this.logStartOffset = told.logStartOffset();
            this.fetch = fetch;
            this.countedMs = fetch.lastFetchMs();
        }
    }

    RestingFollowers(ReplicaRole role, SharedLog log) {
        this.role = role;
        this.log = log;
    }

    /** See {@link LeaderSide#rest}. */
    boolean add(FetchSpec.Follower follower, int leaderEpoch, FetchOutcome told, RestingFetch fetch) {
        Resting resting = new Resting(follower, leaderEpoch, told, fetch);
        if (!mayRest(resting)) {
            return false;
        }
        for (int i = 0; i < all.size(); i++) {
            all.get(i).isReplaced |= all.get(i).follower.replicaId() == follower.replicaId();
        }
        all.add(resting);
        return true;
    }

    /** Tells the leader of the fetches that have skipped it. */
    void countFetches() {
        for (int i = 0; i < all.size(); i++) {
            Resting one = all.get(i);
            long lastMs = one.fetch.lastFetchMs();
            LeaderReplica leader = role.leader();
            if (lastMs > one.countedMs && leader != null) {
                one.countedMs = lastMs;
                FetchSpec.Follower follower = one.follower;
                // It is in sync, so there is no proposal, and at the same offset, so no new high watermark.
                var unused = leader.onFollowerFetch(
                        follower.replicaId(), one.offset, follower.logStartOffset(), follower.brokerEpoch(), lastMs);
            }
        }
    }

    /** Removes and returns those whose fetch would now get or change something. */
    List<RestingFetch> takeOutdated() {
        List<RestingFetch> outdated = List.of();
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).isReplaced || !mayRest(all.get(i))) {
                outdated = outdated.isEmpty() ? new ArrayList<>(2) : outdated;
                outdated.add(all.remove(i).fetch);
            }
        }
        return outdated;
    }

    private boolean mayRest(Resting one) {
        LeaderReplica leader = role.leader();
        return leader != null
                && log.logEndOffset() == one.offset
                && leader.highWatermark() == one.offset
                && log.logStartOffset() == one.logStartOffset
                && leader.leaderEpoch() == one.leaderEpoch
                && leader.inSyncReplicas().contains(one.follower.replicaId())
                && !leader.hasDisconnectedFollowers();
    }
}
