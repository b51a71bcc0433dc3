package io.highwater.broker.interleaving.scenario;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;

import io.highwater.broker.interleaving.judge.Faults;
import io.highwater.broker.interleaving.judge.SeenRecord;
import io.highwater.broker.partition.OffsetOutcome;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Bounds of reads that move while no segment changes. */
final class MovingBounds {
    /** The first record of the open transaction, which follows the four uncommitted ones. */
    private static final long OPEN = SweptLog.COMMITTED_END + 4;

    static final List<Operation<SweptLog>> OF_TRANSACTION = List.of(
            Operation.of("fetch", log -> log.readers.consume(OPEN, READ_COMMITTED), "reader"),
            Operation.of("fetch-rest", log -> log.readers.consume(OPEN + 1, READ_COMMITTED), "reader"),
            Operation.of("delete-first", MovingBounds::deleteFirst, "admin"),
            Operation.of("abort", MovingBounds::abort, "producer"));

    static final List<Operation<SweptLog>> OF_FOLLOWER = List.of(
            Operation.of("fetch", log -> log.readers.consume(SweptLog.COMMITTED_END, READ_COMMITTED), "reader"),
            Operation.of("epoch-end", MovingBounds::askEndOfEpoch, "reader"),
            Operation.of("latest", MovingBounds::askLatest, "reader"),
            Operation.of("append-and-lead", MovingBounds::appendAndLead, "metadata"));

    private MovingBounds() {}

    static SweptLog openTransaction(SweptLog log) {
        log.writers.write("aap");
        log.other.catchUp();
        return log;
    }

    static SweptLog follow(SweptLog log) {
        log.other.takeOver();
        log.other.diverge(0);
        return log;
    }

    private static void deleteFirst(SweptLog log) {
        log.truth.deletedBelow = OPEN + 1;
        log.node.partition().leaderSide().deleteRecords(OPEN + 1, 1).onFailure(Faults::add);
    }

    private static void abort(SweptLog log) {
        log.writers.write("A");
        log.other.catchUp();
    }

    private static void appendAndLead(SweptLog log) {
        log.other.send(SweptLog.EPOCH + 1, Writers.record(100, "new", SeenRecord.Fate.KEPT.name()));
        log.node.elect(SweptNode.ID, SweptLog.EPOCH + 2);
    }

    private static void askEndOfEpoch(SweptLog log) {
        for (int epoch : List.of(SweptLog.EPOCH + 2, SweptLog.EPOCH + 1)) {
            OffsetOutcome end = log.node.partition().reads().endOffsetForEpoch(-1, epoch);
            checkEnd("OffsetsForLeaderEpoch", end.error(), end.offset());
        }
    }

    private static void askLatest(SweptLog log) {
        var latest = log.readers.listOffset(ListOffsetsRequest.LATEST_TIMESTAMP);
        checkEnd("ListOffsets", Errors.forCode(latest.errorCode()), latest.offset());
    }

    /** Only a leader answers, and that has the new record. */
    private static void checkEnd(String request, Errors error, long offset) {
        Faults.check(
                error != Errors.NONE || offset == SweptLog.COMMITTED_END + 1,
                request + " gets offset " + offset + " from before the election");
    }
}
