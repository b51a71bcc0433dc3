package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Product;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/** {@link ProduceLoad} beside two idle logs: an old one that must stay out of the page cache, and a tail that must stay in. */
public final class ScrubLoad implements MeasuredLoad {
    private static final String WITHOUT_SCRUB = "No scrub";
    private static final int OLD_RECORDS = 200_000;
    private static final int TAIL_RECORDS = 16_000;
    private static final int SAMPLED_PAGES = 200;

    private final MeasuredCluster cluster;
    private final MappedByteBuffer old;
    private final MappedByteBuffer tail;
    private final ProduceLoad produce;
    private final long diskBytesBefore;

    public ScrubLoad(MeasuredCluster cluster) throws Exception {
        this.cluster = cluster;
        tail = write("a-tail", TAIL_RECORDS); // the scrub goes by name
        old = write("an-old-log", OLD_RECORDS);
        cluster.node(1).evict(new TopicPartition("an-old-log", 0));
        produce = new ProduceLoad(cluster, CountingWriter.KIB);
        diskBytesBefore = ProcFiles.diskReadBytes(cluster.node(1).pid());
    }

    public static Product withoutScrub(Product highwater) {
        return highwater.with(WITHOUT_SCRUB, "highwater.scrub.interval.ms=-1");
    }

    public static Product alwaysScrubbing(Product highwater) {
        return highwater.with(highwater.name(), "highwater.scrub.interval.ms=100");
    }

    @Override
    public Turn turn() throws Exception {
        tail.load(); // as its consumers would; some machines drop idle pages by themselves
        return produce.turn()
                .value("tail cached, %", cachedPercent(tail))
                .value("old log not cached, %", 100 - cachedPercent(old));
    }

    @Override
    public void verify() throws Exception {
        produce.verify();
        long diskBytes = ProcFiles.diskReadBytes(cluster.node(1).pid()) - diskBytesBefore;
        if (!cluster.name().equals(WITHOUT_SCRUB) && diskBytes < old.capacity()) {
            throw new IOException("the scrub has read only " + diskBytes
                    + " bytes from a disk: raise --length, or choose a local one with --data");
        }
    }

    /** Fills a topic that outlasts {@link MeasuredCluster#clear}, and maps its segment without reading it. */
    private MappedByteBuffer write(String name, int records) throws Exception {
        Admin admin = cluster.clients().admin();
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
        var writer = new CountingWriter(
                new MeasuredTopic(admin, name, 1), List.of(cluster.clients().producer(Map.of())), CountingWriter.KIB);
        while (writer.sent() < records) {
            writer.send();
        }
        writer.flush();
        try (FileChannel file =
                FileChannel.open(cluster.node(1).data().resolve(name + "-0/" + "0".repeat(20) + ".log"))) {
            return file.map(FileChannel.MapMode.READ_ONLY, 0, file.size());
        }
    }

    private static double cachedPercent(MappedByteBuffer file) {
        return 100.0
                * IntStream.range(0, SAMPLED_PAGES)
                        .filter(page -> file.slice(file.capacity() / SAMPLED_PAGES * page, 1)
                                .isLoaded())
                        .count()
                / SAMPLED_PAGES;
    }
}
