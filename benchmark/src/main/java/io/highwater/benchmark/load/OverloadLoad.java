package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;

/**
 * A producer writes as fast as it can, while other threads keep the disk and all cores busy. Counts what the nodes have
 * logged about their disks. Has one turn.
 */
public final class OverloadLoad implements MeasuredLoad {
    private static final Pattern STALLED = Pattern.compile("the disk of log directory .* (hangs|crawls)$");
    private static final Pattern HANDED_OVER = Pattern.compile("so that others take over");
    private static final Pattern FENCED = Pattern.compile("was fenced by the controller");
    private static final Map<String, String> SHORT_LOG =
            Map.of("retention.bytes", "50000000", "segment.bytes", "50000000");
    private static final int FLOODS = 2;

    private final MeasuredCluster cluster;
    private final double seconds;
    private final CountingWriter writer;
    private volatile boolean goesOn = true;

    public OverloadLoad(MeasuredCluster cluster, double seconds) throws Exception {
        this.cluster = cluster;
        this.seconds = seconds;
        writer = new CountingWriter(
                cluster.createTopic(12, SHORT_LOG),
                List.of(cluster.clients().producer(SustainedLoad.LARGE_BATCHES)),
                CountingWriter.KIB);
    }

    @Override
    public Turn turn() throws Exception {
        ExecutorService others = Executors.newCachedThreadPool();
        List<Future<Long>> floods = new ArrayList<>();
        Stopwatch watch = cluster.stopwatch();
        try {
            for (int i = 0; i < FLOODS; i++) {
                Path file = cluster.scratch().resolve("flood-" + i);
                floods.add(others.submit(() -> PlainWrites.flood(file, () -> goesOn)));
            }
            for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
                others.execute(this::spin);
            }
            while (watch.seconds() < seconds) {
                writer.send();
            }
            writer.flush();
        } finally {
            goesOn = false;
            others.shutdown();
        }
        double otherBytes = 0;
        for (Future<Long> flood : floods) {
            otherBytes += flood.get().doubleValue();
        }
        return new Turn()
                .quotient("produced, MB/s", writer.sent() * (CountingWriter.KIB / 1e6), watch.seconds())
                .quotient("other writes, MB/s", otherBytes / 1e6, watch.seconds())
                .value("disks called stalled", count(STALLED))
                .value("hand-overs", count(HANDED_OVER))
                .value("brokers fenced", count(FENCED));
    }

    @Override
    public void verify() throws Exception {
        writer.verify();
    }

    private void spin() {
        while (goesOn) {
            Thread.onSpinWait();
        }
    }

    private double count(Pattern line) throws IOException {
        long count = 0;
        for (int id = 1; id <= cluster.size(); id++) {
            count += cluster.node(id).countLogged(line);
        }
        return (double) count;
    }
}
