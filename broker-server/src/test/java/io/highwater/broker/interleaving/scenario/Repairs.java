package io.highwater.broker.interleaving.scenario;

import io.highwater.broker.interleaving.judge.Faults;
import io.highwater.broker.interleaving.schedule.Tasks;
import io.highwater.broker.replicas.recovery.PeerLog;
import io.highwater.storage.damage.SegmentReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;

/** Damages a batch of the second segment, and has it repaired from the other broker. */
final class Repairs {
    /** Within the records of the third batch. */
    private static final int DAMAGED_BYTE = 225;

    private Repairs() {}

    static void damage(SweptLog log) throws IOException {
        Path folder = log.node.partition().log().directory();
        List<MutableRecordBatch> good = FolderCopy.of(folder).batches();
        log.node.peerLog = offset -> {
            ByteBuffer bytes = ByteBuffer.allocate(8 << 10);
            good.stream()
                    .filter(batch -> batch.lastOffset() >= offset && batch.lastOffset() < log.truth.replicatedEnd)
                    .forEach(batch -> batch.writeTo(bytes));
            return PeerLog.Read.of(0, log.truth.replicatedEnd, MemoryRecords.readableRecords(bytes.flip()));
        };
        Path segment = folder.resolve(String.format(Locale.ROOT, "%020d.log", SweptLog.SECOND_SEGMENT));
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(DAMAGED_BYTE);
            file.write(0xff);
        }
        log.truth.isDamaged = true;
        log.node.mayHandOver = true;
        log.node
                .partition()
                .log()
                .checks()
                .check(SweptLog.SECOND_SEGMENT, SegmentReader.throughCache(SegmentReader.Pace.FREE));
        Faults.check(!log.node.partition().log().damage().isEmpty(), "the damage is not found");
        log.judges.add(() -> finish(log));
    }

    static void repair(SweptLog log) {
        log.node.partitions.recoveries().onDamage(log.node.partition());
    }

    /** A repair that was disturbed gets a second attempt. */
    private static void finish(SweptLog log) throws Exception {
        if (!log.node.partition().log().damage().isEmpty()) {
            log.node.clock.advance(10_000);
            Tasks.fireTimers(10_000);
            log.node.disk.runPeriodic("retry of failed replicas");
            repair(log);
            Tasks.finish();
        }
        Faults.check(log.node.partition().log().damage().isEmpty(), "the damage stays");
        log.truth.isDamaged = false;
    }
}
