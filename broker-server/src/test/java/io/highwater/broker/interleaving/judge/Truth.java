package io.highwater.broker.interleaving.judge;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * What the world outside the node knows of its partition. An operation notes here what it allows before it begins. The
 * node leads in the even epochs, and the other broker in the odd ones.
 */
public final class Truth {
    private final NavigableMap<Long, String> acknowledged = new TreeMap<>();

    /** The follower has the node's records below it. */
    public long replicatedEnd;

    /** Records below it may be deleted. */
    public long deletedBelow;

    /** An unclean election has given up the records from here on. */
    public long lostFrom = Long.MAX_VALUE;

    public boolean isDeposed;

    /** Whether the replica may lack its role, at least for a moment. */
    public boolean mayRefuse;

    /** Whether the log may be closed under a request. Clients treat the storage error as a change of leader. */
    public boolean isClosing;

    /** Whether the scenario has damaged a file. */
    public boolean isDamaged;

    public boolean isTiered;

    public void continueFrom(Truth earlier) {
        acknowledged.putAll(earlier.acknowledged);
        replicatedEnd = earlier.replicatedEnd;
    }

    public void onAcknowledged(long offset, String value) {
        Faults.check(offset < replicatedEnd, "offset " + offset + " is acknowledged, and the follower lacks it");
        Faults.check(acknowledged.put(offset, value) == null, "two writes are acknowledged with offset " + offset);
    }

    /** The values in that range that no reader may miss. */
    public NavigableMap<Long, String> owed(long from, long to) {
        long end = Math.min(to, lostFrom);
        return new TreeMap<>(acknowledged.subMap(Math.min(Math.max(from, deletedBelow), end), end));
    }

    public void checkComplete(String reader, List<SeenRecord> seen, long from, long to) {
        NavigableMap<Long, String> missing = owed(from, to);
        seen.forEach(record -> missing.remove(record.offset(), record.value()));
        if (!missing.isEmpty()) {
            Faults.add(reader + " misses the committed record at offset " + missing.firstKey());
        }
    }

    public void checkCommitted(String reader, List<SeenRecord> seen) {
        seen.stream()
                .filter(record -> isOwn(record.leaderEpoch()) && record.offset() >= replicatedEnd)
                .forEach(record ->
                        Faults.add(reader + " gets offset " + record.offset() + ", which was never committed"));
    }

    public static void checkNotAborted(String reader, List<SeenRecord> seen) {
        seen.stream()
                .filter(SeenRecord::isAborted)
                .forEach(record -> Faults.add(reader + " gets the aborted record at offset " + record.offset()));
    }

    /** An error needs a cause. */
    public void checkError(String request, Errors error, long offset) {
        boolean hasCause = switch (error) {
            case NONE -> true;
            case NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, OFFSET_NOT_AVAILABLE -> mayRefuse;
            case OFFSET_OUT_OF_RANGE -> offset < deletedBelow || offset > sharedEnd();
            case OFFSET_MOVED_TO_TIERED_STORAGE, REPLICA_NOT_AVAILABLE -> isTiered;
            case KAFKA_STORAGE_ERROR -> isDamaged || isClosing;
            default -> false;
        };
        Faults.check(hasCause, request + " at offset " + offset + " gets " + error);
    }

    /** Below it, the node's log and its successor's are the same. */
    public long sharedEnd() {
        return isDeposed ? Math.min(replicatedEnd, lostFrom) : Long.MAX_VALUE;
    }

    static boolean isOwn(int leaderEpoch) {
        return leaderEpoch % 2 == 0;
    }
}
