package io.highwater.tiering;

import io.highwater.scheduling.Clock;
import io.highwater.tiering.read.RemoteFetch;
import io.highwater.tiering.read.RemoteRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;

/** {@link Tiering} with its threads, one replica, and a monotonic clock that only the test moves. */
final class RunningTiering implements TieringHost, Clock, AutoCloseable {
    static final int MAX_WAITING_READS = 2;

    final LoneLeader leader;
    final WatchedStore store;
    final Tiering tiering;
    final List<String> events = new CopyOnWriteArrayList<>();

    /** How often a thread that copies has looked at the clock. */
    final AtomicLong looksOfCopiers = new AtomicLong();

    volatile long copyBytesPerSecond = Long.MAX_VALUE;
    volatile long fetchBytesPerSecond = Long.MAX_VALUE;

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong rounds = new AtomicLong();

    RunningTiering(Path directory) throws IOException {
        leader = new LoneLeader(directory.resolve("t-0"), Map.of());
        store = new WatchedStore(directory.resolve("store"));
        tiering = new Tiering(store, null, this, new MemoryTopic(), this::settings, this);
        advance(Duration.ofSeconds(1)); // fills the quotas
        tiering.start();
    }

    static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofMinutes(1))
                .until(condition);
    }

    /** Writes segments, and waits until they are only in the store. */
    void writeToStore(int segments) throws IOException {
        leader.write(segments);
        await(() -> leader.retain() == leader.log().logEndOffset());
    }

    CompletableFuture<Optional<RemoteRecords>> read(long offset) {
        return tiering.read(leader.id(), leader.log(), new RemoteFetch(offset, offset + 1, 1 << 20, false, false));
    }

    /** The bytes that a read gives; 0 if the reader has to ask again. */
    int bytesAt(long offset) throws Exception {
        Optional<RemoteRecords> read = read(offset).get(1, TimeUnit.MINUTES);
        int bytes = read.map(records -> records.batches().remaining()).orElse(0);
        read.ifPresent(records -> records.release().run());
        return bytes;
    }

    void advance(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    /** Until a whole round has run. */
    void awaitRound() {
        long before = rounds.get();
        await(() -> rounds.get() > before + 2);
    }

    @Override
    public List<TieredReplica> replicas() {
        rounds.incrementAndGet();
        return List.of(leader);
    }

    @Override
    public boolean isGivenUp(TopicIdPartition partition) {
        return false;
    }

    @Override
    public String processOf(int nodeId) {
        return "";
    }

    @Override
    public boolean isDeleted(TopicIdPartition partition) {
        return false;
    }

    @Override
    public void awaitClusterMetadata() {}

    @Override
    public void onEvent(TopicPartition partition, boolean failed, String text) {
        events.add(text.replaceAll("segment (\\d+)-[\\w-]+", "segment $1"));
    }

    @Override
    public void close() {
        tiering.close(TimeUnit.MINUTES.toMillis(1));
        leader.close();
    }

    @Override
    public long wallMs() {
        return SYSTEM.wallMs();
    }

    @Override
    public long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanos());
    }

    @Override
    public long nanos() {
        if (Thread.currentThread().getName().contains("tiering-copy")) {
            looksOfCopiers.incrementAndGet();
        }
        return nanos.get();
    }

    /** Two threads of each kind, but one reader. */
    private TieringSettings settings() {
        return new TieringSettings(
                1, 5, 2, 2, 2, 1, MAX_WAITING_READS, 16 << 20, 64 << 20, copyBytesPerSecond, fetchBytesPerSecond, 128);
    }
}
