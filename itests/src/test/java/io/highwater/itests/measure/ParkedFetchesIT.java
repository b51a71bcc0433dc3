package io.highwater.itests.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Waiting fetches cost memory but no CPU time. As in Kafka, only one of each connection waits. */
@Tag("measure")
class ParkedFetchesIT {
    private static final String TOPIC = "orders";
    private static final String WAITING =
            "kafka_server_delayedoperationpurgatory_purgatorysize{delayedOperation=\"Fetch\"}";
    private static final int FETCHES = 5_000;
    private static final int SECONDS = 30;

    @Test
    void thousandsOfWaitingFetchesCostAlmostNoCpu(@TempDir Path directory) throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try (BenchmarkCluster bench = new BenchmarkCluster(directory, "")) {
            bench.createTopic(TOPIC, 1, Map.of(), 1);
            rest();
            double idle = cpuShare(bench);
            double memoryBefore = bench.liveMiB(1);
            String address = bench.servers().split(",", -1)[0];
            int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
            while (sockets.size() < FETCHES) {
                sockets.add(waiting(port));
            }
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> bench.scrape(1).value(WAITING) >= FETCHES);
            double memory = bench.liveMiB(1) - memoryBefore;
            rest();

            double share = cpuShare(bench);

            double waiting = bench.scrape(1).value(WAITING);
            System.out.printf(
                    "%.0f fetches wait: %.2f %% of a core for %d s, %.2f %% without them; %.0f bytes of memory each%n",
                    waiting, 100 * share, SECONDS, 100 * idle, memory * (1 << 20) / waiting);
            assertThat(waiting).isGreaterThanOrEqualTo(FETCHES);
            assertThat(share - idle).as("share of a core").isLessThan(0.03);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static Socket waiting(int port) throws IOException {
        FetchRequest fetch = FetchRequest.Builder.forConsumer(
                        (short) 12,
                        (int) TimeUnit.MINUTES.toMillis(20),
                        1,
                        Map.of(
                                new TopicPartition(TOPIC, 0),
                                new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, -1, 1 << 20, Optional.empty())))
                .build((short) 12);
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        ByteBuffer request = fetch.serializeWithHeader(new RequestHeader(fetch.apiKey(), fetch.version(), "waits", 0));
        ByteBuffer frame = ByteBuffer.allocate(4 + request.remaining())
                .putInt(request.remaining())
                .put(request);
        socket.getOutputStream().write(frame.array());
        return socket;
    }

    /** CPU time of the broker as a part of one core. */
    private static double cpuShare(BenchmarkCluster bench) {
        double before = bench.cpuSeconds(1);
        long fromNs = System.nanoTime();
        pass(SECONDS);
        return (bench.cpuSeconds(1) - before) / ((System.nanoTime() - fromNs) / 1e9);
    }

    /** Gives the JIT compiler time to finish. */
    private static void rest() {
        pass(10);
    }

    /** Waits, because CPU time is measured over this time. */
    private static void pass(int seconds) {
        long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() < untilNs) {
            LockSupport.parkNanos(untilNs - System.nanoTime());
        }
    }
}
