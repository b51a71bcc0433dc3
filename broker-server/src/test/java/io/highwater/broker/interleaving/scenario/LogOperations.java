package io.highwater.broker.interleaving.scenario;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;

import io.highwater.broker.interleaving.judge.Faults;
import io.highwater.broker.interleaving.judge.SeenRecord;
import io.highwater.broker.interleaving.judge.Truth;
import io.highwater.broker.interleaving.schedule.Accesses;
import io.highwater.broker.partition.LogCleaning;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.OpenFiles;
import io.highwater.storage.compaction.CleanerSettings;
import io.highwater.storage.compaction.CleaningAbortedException;
import io.highwater.storage.compaction.CleaningPace;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.log.LogChecks;
import io.highwater.storage.log.LogSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** What the threads of a broker do to one partition. */
final class LogOperations {
    /** Readers disturb each other only by opening files, which {@code fetch} does for all of them. */
    private static final String READER = "reader";

    private static final String METADATA = "metadata";
    private static final String FOLLOWER = "follower";
    private static final String TIERING = "tiering";
    private static final String MEMBER = "member";
    private static final String CLEANER = "cleaner";

    /** Together they would need a leader that sends the deleted records again. */
    private static final String LOSS = "loss";

    private static final String NOT_MOVED = "the log is not moved";
    private static final CleanerSettings CLEANING = new CleanerSettings(4 << 10, 0.9, 4 << 10, Long.MAX_VALUE);

    private static final List<Operation<SweptLog>> ALL = List.of(
            Operation.of("fetch", log -> log.readers.consume(SweptLog.SECOND_SEGMENT, READ_COMMITTED)),
            Operation.of("fetch-start", log -> log.readers.consume(0, READ_COMMITTED), READER),
            Operation.of("fetch-middle", log -> log.readers.consume(SweptLog.LATE_ABORT - 1, READ_COMMITTED), READER),
            Operation.of("fetch-end", log -> log.readers.consume(SweptLog.ACTIVE_SEGMENT, READ_COMMITTED), READER),
            Operation.of(
                    "fetch-uncommitted", log -> log.readers.consume(SweptLog.LATE_ABORT + 4, READ_UNCOMMITTED), READER),
            Operation.after(
                    log -> log.checksEveryRead = true,
                    "fetch-checked",
                    log -> log.readers.consumeAll(READ_COMMITTED),
                    READER),
            Operation.of("replicate", LogOperations::replicate, READER, FOLLOWER),
            Operation.after(LogOperations::establishLeader, "list-offsets", LogOperations::listOffsets, READER),
            Operation.after(LogOperations::establishLeader, "backup", LogOperations::backUp, READER),
            Operation.of("scrub", LogOperations::scrub, READER),
            Operation.of("resend", log -> log.writers.resend(), READER),
            Operation.of("wait", log -> log.readers.waitAsConsumer(1), READER),
            Operation.of("wait-for-more", log -> log.readers.waitAsConsumer(200), READER),
            Operation.after(
                    log -> log.other.catchUp(),
                    "follower-wait",
                    log -> log.readers.waitAsFollower(1),
                    READER,
                    FOLLOWER),
            Operation.after(
                    log -> openSession(log, 1), "begin-rest", log -> log.readers.waitInSession(), READER, FOLLOWER),
            Operation.after(log -> openSession(log, 3), "rest", log -> log.readers.waitInSession(), READER, FOLLOWER),
            Operation.of("append", log -> log.writers.write("p")),
            Operation.of("roll", log -> log.writers.write("L")),
            Operation.of("commit", log -> log.other.catchUp(), FOLLOWER),
            Operation.of("transact", LogOperations::transact, FOLLOWER),
            Operation.after(log -> log.writers.write("p"), "flush", LogOperations::flush, READER),
            Operation.after(LogOperations::transact, "checkpoint", LogOperations::checkpoint, READER),
            Operation.of("evict", log -> OpenFiles.of(log.node.partitions).closeUnused(), "evictor"),
            Operation.of("retain", LogOperations::retain, LOSS),
            Operation.of("compact", log -> compact(log, 1), CLEANER),
            Operation.of("compact-twice", log -> compact(log, 2), CLEANER),
            Operation.of("reelect", LogOperations::reelect, METADATA),
            Operation.of("truncate", log -> follow(log, 0), METADATA),
            Operation.of("unclean", LogOperations::followUncleanLeader, METADATA, LOSS),
            Operation.of("begin-anew", LogOperations::beginAnew, METADATA),
            Operation.of("close", SweptLog::stop, METADATA),
            Operation.after(Repairs::damage, "repair", Repairs::repair, "repairer"),
            Operation.of("copy", log -> log.tier().round(), TIERING),
            Operation.after(
                    log -> log.tier().round(), "retain-locally", log -> log.node.disk.runPeriodic("retention"), LOSS),
            Operation.of("expire", LogOperations::expire, TIERING, LOSS),
            Operation.after(
                    SweptLog::shares, "share-fetch", log -> log.shares().join().fetch()),
            Operation.after(
                    log -> log.shares().join().fetch(),
                    "share-accept",
                    log -> log.shares().firstMember().fetch(),
                    MEMBER),
            Operation.after(
                    log -> log.shares().join().fetch(),
                    "share-leave",
                    log -> log.shares().firstMember().leave(),
                    MEMBER),
            Operation.after(
                    SweptLog::shares, "share-all", log -> log.shares().join().fetchAll(), READER),
            Operation.of("release", log -> log.unread.remove().run(), "socket"),
            Operation.of("move", LogOperations::move, "mover"));

    private LogOperations() {}

    /** Those with these names, separated by spaces. */
    static List<Operation<SweptLog>> named(String names) {
        return Stream.of(names.split(" "))
                .map(name -> ALL.stream()
                        .filter(each -> each.name().equals(name))
                        .findAny()
                        .orElseThrow())
                .toList();
    }

    /** Truncates records that a response still holds, appends others, and leads again. */
    static SweptLog truncateUnderResponse(SweptLog log) {
        // Until the response is read, the log does not close cleanly, and a move gives up.
        Faults.expect("a reader still uses truncated records");
        Faults.expect(NOT_MOVED);
        log.unread.add(log.readers.replicateSlowly(SweptLog.COMMITTED_END));
        follow(log, 0);
        reelect(log);
        log.truth.isDeposed = false;
        log.other.catchUp();
        return log;
    }

    static void scrub(SweptLog log) throws IOException {
        LogChecks checks = log.node.partition().log().checks();
        SegmentReader reader = SegmentReader.throughCache(SegmentReader.Pace.FREE);
        long offset = 0;
        while (offset != Long.MAX_VALUE) {
            offset = checks.check(offset, reader);
        }
    }

    /** A leader names no offsets until all that it had at its start is committed. */
    private static void establishLeader(SweptLog log) {
        log.other.catchUp();
        log.writers.write("p");
    }

    private static void replicate(SweptLog log) {
        log.readers.replicate(SweptLog.SECOND_SEGMENT);
        log.readers.replicate(SweptLog.COMMITTED_END);
    }

    private static void listOffsets(SweptLog log) {
        log.readers.findByTime(SweptLog.SECOND_SEGMENT);
        log.readers.findByTime(SweptLog.LATE_ABORT - 1);
        log.readers.findByTime(SweptLog.COMMITTED_END - 1);
        log.readers.listBounds();
    }

    private static void backUp(SweptLog log) throws IOException {
        try (LogSnapshot snapshot = log.node.partition().snapshotCommitted(log.node.leaderEpoch())) {
            if (snapshot == null) {
                Faults.check(log.truth.mayRefuse, "the leader refuses a backup");
                return;
            }
            List<RecordBatch> all = new ArrayList<>();
            long offset = snapshot.localStartOffset();
            while (true) {
                ByteBuffer read = snapshot.read(offset, snapshot.endOffset(), ByteBuffer.allocate(4 << 10));
                if (!read.hasRemaining()) {
                    break;
                }
                MemoryRecords.readableRecords(read).batches().forEach(all::add);
                offset = all.get(all.size() - 1).nextOffset();
            }
            Faults.check(
                    offset == snapshot.endOffset(),
                    "a backup ends at offset " + offset + " instead of " + snapshot.endOffset());
            log.truth.checkCommitted("a backup", SeenRecord.of(all));
            log.truth.checkComplete("a backup", SeenRecord.of(all), snapshot.localStartOffset(), snapshot.endOffset());
        } catch (IOException e) {
            if (!log.truth.isDeposed && !log.truth.isDamaged) {
                throw e;
            }
        }
    }

    private static void openSession(SweptLog log, int rounds) {
        log.other.catchUp();
        log.readers.openSession(rounds);
    }

    private static void transact(SweptLog log) {
        log.writers.write("aAcC");
        log.other.catchUp();
    }

    /** The periodic task ignores the failure of a replica that has stopped. */
    private static void flush(SweptLog log) throws IOException {
        Partition partition = log.node.partition();
        try {
            partition.log().sync();
            partition.maintenance().flush();
        } catch (IOException | KafkaException e) {
            if (!partition.isGone()) {
                throw e;
            }
        }
    }

    /** A crash may come at any time, so a directory that has the log must always name it. */
    private static void checkpoint(SweptLog log) throws Exception {
        log.node.disk.runPeriodic("high watermark checkpoint");
        Accesses.file(log, "", false, "crash");
        for (Path directory : log.directories()) {
            if (Files.exists(directory.resolve(log.node.name.toString()))) {
                Faults.check(
                        Files.readString(directory.resolve("replication-offset-checkpoint"))
                                .contains(log.node.name.topic()),
                        "the checkpoint of high watermarks lacks a log of its directory");
            }
        }
        log.node.disk.runPeriodic("recovery point checkpoint", "log start checkpoint");
    }

    private static void retain(SweptLog log) throws Exception {
        long offset = SweptLog.ACTIVE_SEGMENT - 2;
        log.truth.deletedBelow = Math.max(log.truth.deletedBelow, offset);
        log.node.partition().leaderSide().deleteRecords(offset, 1).onFailure(Faults::add);
        log.node.disk.runPeriodic("retention");
    }

    private static void expire(SweptLog log) throws Exception {
        retain(log);
        log.other.catchUp();
        log.tier().round();
    }

    private static void compact(SweptLog log, int passes) {
        LogCleaning cleaning = log.node.partition().cleaning();
        try {
            for (int pass = 0; pass < passes && cleaning.dirtyRange() != null; pass++) {
                cleaning.clean(CLEANING, CleaningPace.FREE);
            }
        } catch (CleaningAbortedException e) {
            Faults.check(
                    log.truth.mayRefuse || log.truth.deletedBelow > 0 || log.truth.isDamaged,
                    "a compaction gives up: " + e.getMessage());
        }
    }

    private static void reelect(SweptLog log) {
        log.truth.mayRefuse = true;
        log.node.elect(SweptNode.ID, SweptLog.EPOCH + 2);
    }

    /** Unless the successor has records of the node's last epoch, its own are of the epoch before that. */
    private static void follow(SweptLog log, int paddingBytes) {
        log.other.takeOver();
        int commonEpoch = log.truth.sharedEnd() > SweptLog.COMMITTED_END ? SweptLog.EPOCH : 0;
        log.other.diverge(commonEpoch);
        for (int i = 0; i < 2; i++) {
            log.other.send(
                    commonEpoch + 1,
                    Writers.record(100 + i, "new" + i, SeenRecord.Fate.KEPT + " ".repeat(paddingBytes + i * 300)));
        }
    }

    /** Opens a transaction again, and then rolls, which trims the indexes. */
    private static void followUncleanLeader(SweptLog log) throws IOException {
        Truth before = new Truth();
        before.continueFrom(log.truth);
        log.truth.lostFrom = SweptLog.LATE_ABORT;
        follow(log, SweptLog.SEGMENT_BYTES - 100);
        for (Path folder : log.node.keptAside) {
            List<SeenRecord> kept = SeenRecord.of(FolderCopy.of(folder).batches());
            before.checkComplete("the copy that is kept aside", kept, SweptLog.LATE_ABORT, Long.MAX_VALUE);
        }
    }

    private static void beginAnew(SweptLog log) {
        log.other.takeOver();
        log.other.startAt(100);
    }

    private static void move(SweptLog log) {
        log.truth.mayRefuse = true;
        log.truth.isClosing = true;
        Path from = log.node.partition().log().directory().getParent();
        Path to = log.directories().stream()
                .filter(directory -> !directory.equals(from))
                .findAny()
                .orElseThrow();
        Errors error = log.node.partitions.move(log.node.name, to);
        log.judges.add(() -> Faults.check(
                log.node.isStopped || log.node.partition().log().directory().startsWith(to),
                NOT_MOVED + ", with the answer " + error));
    }
}
