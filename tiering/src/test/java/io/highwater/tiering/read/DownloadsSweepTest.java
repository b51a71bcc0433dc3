package io.highwater.tiering.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.RateBucket;
import io.highwater.tiering.LoneLeader;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.plan.Lineage;
import io.highwater.tiering.plan.RemoteLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Consumers read partitions that are much larger than the cache together. They fetch as a broker's sessions do: up to 16
 * partitions at once, answered when one has records, and those that were served last. The test runs downloads and clock.
 */
@Tag("long")
class DownloadsSweepTest {
    private static final int CACHE_BYTES = 16 << 20;
    private static final int TOTAL_BYTES = 10 * CACHE_BYTES;
    private static final int MAX_READS = 16;

    private final Random random = new Random(1);
    private final BlockingQueue<Runnable> downloads = new LinkedBlockingQueue<>(100);
    private long nowMs;
    private long deliveredBytes;

    private static final class Position {
        final TieredLog log;
        long offset;

        Position(TieredLog log) {
            this.log = log;
        }
    }

    static Stream<Arguments> uses() {
        List<Arguments> all = new ArrayList<>();
        for (int[] shape : new int[][] {{1, 1}, {1, 64}, {8, 16}, {1, 256}, {24, 2}}) {
            for (int fetchBytes : List.of(30_000, 150_000, 1 << 20)) {
                for (int recordBytes : List.of(2_000, 100_000)) {
                    for (int fetchMs : List.of(1, 500)) {
                        all.add(Arguments.of(shape[0], shape[1], fetchBytes, recordBytes, fetchMs, true));
                    }
                }
            }
        }
        all.add(Arguments.of(1, 64, 150_000, 2_000, 1, false));
        return all.stream();
    }

    @ParameterizedTest(
            name = "{0} consumers of {1} partitions, fetches of {2}, records of {3}, every {4} ms, index: {5}")
    @MethodSource("uses")
    void eachRecordIsDeliveredOnceAndEachByteDownloadedAboutOnce(
            int consumers,
            int partitions,
            int fetchBytes,
            int recordBytes,
            int fetchMs,
            boolean hasIndex,
            @TempDir Path directory)
            throws IOException {
        MadeUpStore store = new MadeUpStore(recordBytes, TOTAL_BYTES / consumers / partitions, hasIndex);
        RemoteReader reader = readerOf(store);
        List<Deque<Position>> sessions = new ArrayList<>();
        try (LoneLeader leader = new LoneLeader(directory.resolve("t-0"), Map.of())) {
            leader.write(1);
            for (int i = 0; i < consumers * partitions; i++) {
                if (i % partitions == 0) {
                    sessions.add(new ArrayDeque<>());
                }
                Lineage lineage = new Lineage(leader.log().epochs(), store.batches());
                RemoteLog remote = RemoteLog.of(List.of(store.segment(i)), lineage, 0);
                sessions.get(i / partitions).add(new Position(new TieredLog(leader.log(), remote)));
            }

            while (!sessions.isEmpty()) {
                sessions.forEach(session -> fetch(reader, session, fetchBytes, store));
                sessions.removeIf(Deque::isEmpty);
                nowMs += fetchMs;
                assertThat(reader.cachedBytes()).isLessThanOrEqualTo(CACHE_BYTES);
            }
        }

        assertThat(deliveredBytes).isEqualTo((long) consumers * partitions * store.batches() * store.batchBytes());
        assertThat((double) store.downloadedBytes() / (double) deliveredBytes).isBetween(1.0, 1.2);
    }

    private void fetch(RemoteReader reader, Deque<Position> session, int fetchBytes, MadeUpStore store) {
        Map<Position, CompletableFuture<RemoteRecords>> reads = new LinkedHashMap<>();
        for (Iterator<Position> all = session.iterator(); all.hasNext() && reads.size() < MAX_READS; ) {
            Position next = all.next();
            var read = reader.read(
                    next.log, new RemoteFetch(next.offset, store.batches(), fetchBytes, false, !reads.isEmpty()));
            if (!read.isCompletedExceptionally()) {
                reads.put(next, read);
            }
        }
        int more = random.nextInt(MAX_READS);
        while (!downloads.isEmpty()
                && (more-- > 0 || reads.values().stream().noneMatch(DownloadsSweepTest::hasRecords))) {
            downloads.remove().run();
        }
        reads.forEach((position, read) -> {
            if (hasRecords(read)) {
                take(read.join(), position, store);
                session.remove(position);
                if (position.offset < store.batches()) {
                    session.add(position);
                }
            }
            var unused = read.thenAccept(records -> records.release().run());
        });
    }

    private void take(RemoteRecords records, Position position, MadeUpStore store) {
        ByteBuffer batches = records.batches();
        for (int at = 0; at < batches.limit(); at += store.batchBytes()) {
            if (batches.getLong(at) != position.offset++) {
                throw new AssertionError("offset " + batches.getLong(at) + " instead of " + (position.offset - 1));
            }
        }
        deliveredBytes += batches.limit();
        records.onTaken().accept(batches.limit());
    }

    private static boolean hasRecords(CompletableFuture<RemoteRecords> read) {
        return read.isDone() && !read.isCompletedExceptionally();
    }

    private RemoteReader readerOf(MadeUpStore store) {
        ThreadPoolExecutor onlyQueues = new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS, downloads) {
            @Override
            public void execute(Runnable download) {
                if (!downloads.offer(download)) {
                    throw new RejectedExecutionException();
                }
            }
        };
        Clock clock = new Clock() {
            @Override
            public long wallMs() {
                return nowMs;
            }

            @Override
            public long monotonicMs() {
                return nowMs;
            }
        };
        RateBucket unlimited = new RateBucket(1e18, 1, clock.nanos());
        return new RemoteReader(
                new RemoteStore(store, Clock.SYSTEM), onlyQueues, unlimited, CACHE_BYTES, Integer.MAX_VALUE, clock);
    }
}
