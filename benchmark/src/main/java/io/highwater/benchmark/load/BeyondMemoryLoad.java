package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.DiskLimits;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Poll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * A leader gets far more data than it has memory, while its follower is stopped. Then the follower returns and consumers
 * read old records, while a producer writes and a group reads the tail. A turn does all that, and ends the nodes.
 */
public final class BeyondMemoryLoad implements MeasuredLoad {
    /** Until then a leader waits for a returning follower, which would be all that the latencies show. */
    private static final int LAG_TIME_MAX_MS = 10_000;

    /** The default of the first is too large for the small heap. The group's coordinator must not be stopped. */
    public static final Map<String, Object> NODE_SETTINGS = Map.of(
            "log.cleaner.dedupe.buffer.size", 8 << 20,
            "replica.lag.time.max.ms", LAG_TIME_MAX_MS,
            "offsets.topic.replication.factor", 1,
            "offsets.topic.num.partitions", 1,
            "group.initial.rebalance.delay.ms", 0);

    public static final DiskLimits VOLUME = new DiskLimits(125, 125, 3_000);
    public static final int VOLUME_SYNC_MS = 5;

    private static final int PARTITIONS = BulkWriteLoad.PARTITIONS;
    private static final int CONSUMERS = 4;
    private static final int TAIL_PER_SECOND = 100;
    private static final int TAIL_RECORD_BYTES = 64 << 10;
    private static final long SAMPLE_MS = 200;

    /** To save time, a volume has its limits only for this last part of the fill. */
    private static final double LIMITED_SHARE = 0.1;

    /** Of the fill's size. */
    private static final double PLAIN_SHARE = 0.05;

    private static final String PLAIN_WRITES = "plain writes, MiB/s";
    private static final String PLAIN_READS = "plain reads, MiB/s";

    private final MeasuredCluster cluster;
    private final MeasuredNode leader;
    private final MeasuredNode follower;
    private final boolean isOnVolumes;
    private final double mebibytes;
    private final double seconds;

    /** @param seconds how long the catch-up is measured */
    public BeyondMemoryLoad(MeasuredCluster cluster, boolean isOnVolumes, double mebibytes, double seconds) {
        this.cluster = cluster;
        this.isOnVolumes = isOnVolumes;
        this.mebibytes = mebibytes;
        this.seconds = seconds;
        leader = cluster.node(1);
        follower = cluster.node(2);
    }

    @Override
    public Turn turn() throws Exception {
        cluster.startAnewIfKilled();
        BulkWriter history = new BulkWriter(leader, createTopic());
        follower.stop();
        cluster.syncFileSystem();
        long awayUntilNanos = System.nanoTime() + LAG_TIME_MAX_MS * 1_000_000L;
        Rate fill = fill(history);
        history.verify();
        int plainMiB = (int) Math.ceil(mebibytes * PLAIN_SHARE);
        Path plain = leader.data().resolveSibling("plain");
        double writeSeconds = leader.timeWithinLimits(
                List.of("dd", "if=/dev/zero", "of=" + plain, "bs=1M", "count=" + plainMiB, "conv=fsync"));
        leader.evict(plain);
        double readSeconds = leader.timeWithinLimits(List.of("dd", "if=" + plain, "of=/dev/null", "bs=1M"));
        leader.evict(plain);
        Thread.sleep(Math.max(0, awayUntilNanos - System.nanoTime()) / 1_000_000);
        Turn turn = catchUp(history, fill);
        end();
        return turn.quotient(PLAIN_WRITES, plainMiB, writeSeconds)
                .quotient(PLAIN_READS, plainMiB, readSeconds)
                .withoutRatio(PLAIN_WRITES)
                .withoutRatio(PLAIN_READS);
    }

    /** Each turn has counted its records. */
    @Override
    public void verify() {}

    private record Rate(double mebibytes, double seconds) {}

    private MeasuredTopic createTopic() throws Exception {
        return cluster.createTopic(
                PARTITIONS,
                name -> new NewTopic(
                        name,
                        new MeasuredTopic(cluster.clients().admin(), name, PARTITIONS)
                                .partitions().stream()
                                        .collect(Collectors.toMap(TopicPartition::partition, any -> List.of(1, 2)))));
    }

    /** Until the data are on the disk. */
    private Rate fill(BulkWriter history) throws Exception {
        if (isOnVolumes) {
            var unused = history.write(mebibytes * (1 - LIMITED_SHARE));
            leader.syncFileSystem();
            cluster.limitDisks(VOLUME);
            cluster.slowSyncs().delayBy(VOLUME_SYNC_MS);
        }
        long startNanos = System.nanoTime();
        double written =
                history.write(mebibytes * (isOnVolumes ? LIMITED_SHARE : 1)).mebibytes();
        leader.syncFileSystem();
        return new Rate(written, (System.nanoTime() - startNanos) / 1e9);
    }

    /** The consumers read the newer half, so that they and the follower do not fill the cache for each other. */
    private Turn catchUp(BulkWriter history, Rate fill) throws Exception {
        MeasuredTopic topic = history.topic();
        var writer = new CountingWriter(topic, List.of(cluster.clients().producer(Map.of())), TAIL_RECORD_BYTES);
        writer.connect();
        Consumer<byte[], byte[]> member = TailReads.member(cluster, topic);
        try (TailReads warmUp = new TailReads(member, writer, TAIL_PER_SECOND)) {
            follower.start();
            Poll.until("the follower to fetch", () -> {
                Thread.sleep(SAMPLE_MS);
                return followerMiB(topic) > 0;
            });
            var unused = warmUp.finish();
        }
        long diskBytesBefore = ProcFiles.diskReadBytes(leader.pid());
        double followerBefore = followerMiB(topic);
        Stopwatch watch = cluster.stopwatch();
        try (TailReads tail = new TailReads(member, writer, TAIL_PER_SECOND);
                BulkReads reads = new BulkReads(leader, history, history.endOffset() / 2, CONSUMERS)) {
            Rate copied = watchFollower(topic, followerBefore, watch);
            Thread.sleep((long) Math.max(0, (seconds - watch.seconds()) * 1000));
            double consumed = reads.mebibytes();
            double diskMiB = (double) (ProcFiles.diskReadBytes(leader.pid()) - diskBytesBefore) / BulkWriter.MIB;
            Stopwatch.Cost cost = watch.stop();
            reads.stop();
            liftLimits(); // or a node that is far behind would take minutes
            Histogram delays = tail.finish();
            reads.finish();
            MeasuredLoad.expect("records in " + topic.name(), history.sent() + writer.sent(), topic.records());
            return Turn.warm(cost)
                    .quotient("fill, MiB/s", fill.mebibytes(), fill.seconds())
                    .quotient("consumers' catch-up, MiB/s", consumed, cost.seconds())
                    .quotient("follower's catch-up, MiB/s", copied.mebibytes(), copied.seconds())
                    .percentile("writes p99, ms", tail.writeLatencies(), 99)
                    .percentile("writes max, ms", tail.writeLatencies(), 100)
                    .percentile("tail reads p99, ms", delays, 99)
                    .percentile("tail reads max, ms", delays, 100)
                    .quotient("bytes from the disk per byte caught up", diskMiB, consumed + copied.mebibytes())
                    .quotient("CPU, cores", cost.brokerCpu(), cost.seconds())
                    .value("leader's memory, MiB", (double) ProcFiles.anonymousBytes(leader.pid()) / BulkWriter.MIB);
        }
    }

    /** Until the time is up, or the follower has as much as it had missed. */
    private Rate watchFollower(MeasuredTopic topic, double before, Stopwatch watch) throws Exception {
        double now;
        do {
            Thread.sleep(SAMPLE_MS);
            now = followerMiB(topic);
        } while (now < mebibytes && watch.seconds() < seconds);
        return new Rate(now - before, watch.seconds());
    }

    /** From its files, because a busy node answers late. No partition is large enough for a second segment. */
    private double followerMiB(MeasuredTopic topic) throws Exception {
        double bytes = 0;
        for (TopicPartition partition : topic.partitions()) {
            Path segment = follower.data().resolve(partition + "/00000000000000000000.log");
            bytes += Files.exists(segment) ? (double) Files.size(segment) : 0;
        }
        return bytes / BulkWriter.MIB;
    }

    private void liftLimits() throws Exception {
        if (isOnVolumes) {
            cluster.limitDisks(DiskLimits.NONE);
            cluster.slowSyncs().speedUp();
        }
    }

    /** Neither the follower nor the kernel's write-back may go on during the other cluster's turn. */
    private void end() throws Exception {
        cluster.clients().closeAll();
        for (MeasuredNode node : List.of(follower, leader)) {
            node.kill();
            node.syncFileSystem();
        }
    }
}
