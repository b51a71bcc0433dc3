package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.utils.Utils;

/**
 * The least that replication costs on this machine. A thread gets each record over loopback, appends it to a file, passes
 * it to followers that do the same, and responds when they have. Nothing is parsed or checked.
 */
public final class PlainReplication {
    private static final int RECORD_BYTES = 400;
    private static final int WARM_UP_RECORDS = 5_000;
    private static final String FIGURE = "CPU of plain replication, cores";

    private PlainReplication() {}

    /** The load, with its floor as one more figure. That is measured now. */
    public static MeasuredLoad beside(MeasuredLoad load, MeasuredCluster cluster, int perSecond) throws Exception {
        cores(cluster.scratch(), cluster.size(), WARM_UP_RECORDS);
        double floor = cores(cluster.scratch(), cluster.size(), perSecond);
        return new MeasuredLoad() {
            @Override
            public Turn turn() throws Exception {
                return load.turn().value(FIGURE, floor).withoutRatio(FIGURE);
            }

            @Override
            public void verify() throws Exception {
                load.verify();
            }
        };
    }

    /** The CPU of leader and followers during one second at this rate. */
    private static double cores(Path directory, int replicas, int perSecond) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(replicas);
        List<SocketChannel> senders = new ArrayList<>();
        List<Future<Long>> cpuNanos = new ArrayList<>();
        try (ServerSocketChannel server =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            for (int replica = 1; replica <= replicas; replica++) {
                List<SocketChannel> followers = replica == replicas ? List.copyOf(senders) : List.of();
                senders.add(SocketChannel.open(server.getLocalAddress()));
                SocketChannel receiver = server.accept();
                Path log = directory.resolve("plain-" + replica);
                cpuNanos.add(threads.submit(() -> serve(receiver, log, followers, perSecond)));
            }
            ByteBuffer record = ByteBuffer.allocateDirect(RECORD_BYTES);
            for (int i = 0; i < perSecond; i++) {
                LockSupport.parkNanos(1_000_000_000L / perSecond);
                exchange(senders.subList(replicas - 1, replicas), record);
            }
            long sum = 0;
            for (Future<Long> each : cpuNanos) {
                sum += each.get();
            }
            return sum / 1e9;
        } finally {
            threads.shutdownNow();
            senders.forEach(sender -> Utils.closeQuietly(sender, "a socket"));
        }
    }

    private static long serve(SocketChannel receiver, Path log, List<SocketChannel> followers, int records)
            throws IOException {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        ByteBuffer record = ByteBuffer.allocateDirect(RECORD_BYTES);
        try (receiver;
                FileChannel file = FileChannel.open(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            long startNanos = threads.getCurrentThreadCpuTime();
            for (int i = 0; i < records; i++) {
                fill(receiver, record);
                file.write(record.clear());
                exchange(followers, record);
                receiver.write(record.clear());
            }
            return threads.getCurrentThreadCpuTime() - startNanos;
        }
    }

    private static void exchange(List<SocketChannel> peers, ByteBuffer record) throws IOException {
        for (SocketChannel peer : peers) {
            peer.write(record.clear());
        }
        for (SocketChannel peer : peers) {
            fill(peer, record);
        }
    }

    private static void fill(SocketChannel socket, ByteBuffer record) throws IOException {
        record.clear();
        while (record.hasRemaining()) {
            if (socket.read(record) < 0) {
                throw new IOException("a thread of the plain replication has ended");
            }
        }
    }
}
