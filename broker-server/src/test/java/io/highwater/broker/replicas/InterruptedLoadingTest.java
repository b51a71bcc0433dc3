package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RemoteLogs;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.storage.dir.CleanShutdown;
import io.highwater.storage.dir.OffsetCheckpoint;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A start that ends before or while it opens the logs of two directories. {@code InterruptedStartTest} has the other steps. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "replaces files that were mapped")
class InterruptedLoadingTest {
    private static final int LOGS = 6;
    private static final long EPOCH = 42;
    private static final long NOT_REGISTERED = -1;
    private static final Map<String, Map<String, String>> SETTINGS =
            Map.of("orders", Map.of("internal.segment.bytes", "2048", "segment.index.bytes", "1024"));

    @TempDir
    Path base;

    private Map<String, TopicView> topics = Map.of();
    private List<Log> logs = List.of();

    private enum Before {
        CLEAN_STOP,
        CRASH
    }

    private enum End {
        STOP,
        STOP_THAT_TIMES_OUT,
        KILL
    }

    private record Log(long start, long highWatermark, long end, List<String> values) {}

    static Stream<Arguments> cases() {
        return Stream.of(Before.values())
                .flatMap(before -> Stream.of(End.values()).map(end -> Arguments.of(before, end)));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("cases")
    void theLogsAreAsTheyWereAfterAnEndAtEachLogAndSegment(Before before, End end) throws Exception {
        fill(before);
        DirectoryFiles files = DirectoryFiles.of(base);

        int step = 0;
        while (endAt(step, end)) {
            String where = "step " + step;
            boolean isClean = before == Before.CLEAN_STOP && end == End.STOP;
            try (TestNode node = start()) {
                assertThat(read(node)).as(where).isEqualTo(logs);
                assertThat(node.previousEpoch).as(where).isEqualTo(isClean ? EPOCH : -1);
            }
            files.restore(base);
            step++;
        }

        assertThat(step).isGreaterThanOrEqualTo((before == Before.CRASH ? 3 : 2) * LOGS);
    }

    @ParameterizedTest
    @CsvSource({"false, -1, 42", "false, 43, 43", "true, -1, 42", "true, 43, 43"})
    void theMarkerHasTheEpochOfTheLastRegistration(boolean loads, long registered, long expected) throws Exception {
        fill(Before.CLEAN_STOP);

        (loads ? start() : unloaded(new Applier(false), () -> {})).close(registered);

        assertThat(markers()).containsOnly(new CleanShutdown(expected));
    }

    @ParameterizedTest
    @EnumSource
    void aStartWithoutMetadataChangesNoFile(Before before) throws Exception {
        fill(before);
        DirectoryFiles files = DirectoryFiles.of(base);

        TestNode node = unloaded(new Applier(false), () -> {});
        assertThat(DirectoryFiles.of(base)).isEqualTo(files);
        node.close(NOT_REGISTERED);

        assertThat(DirectoryFiles.of(base)).isEqualTo(files);
    }

    @ParameterizedTest
    @EnumSource
    void aStopOpensNoFurtherLog(Before before) throws Exception {
        fill(before);
        Hold hold = new Hold(0);
        Applier applier = new Applier(false);
        TestNode node = unloaded(applier, hold);
        node.beginLoading();
        hold.reached.join();

        var unused = applier.awaited.thenRun(() -> hold.released.complete(null));
        node.close(NOT_REGISTERED);

        // Each of the two threads of a directory finishes its log, or in a recovery its segment.
        assertThat(node.partitions.hosted()).hasSizeLessThanOrEqualTo(before == Before.CRASH ? 0 : 4);
    }

    @Test
    void aDirectoryThatHasCrashedStaysSoBesideACleanOne() throws Exception {
        fill(Before.CLEAN_STOP);
        Files.delete(base.resolve("b").resolve(CleanShutdown.FILE_NAME));

        assertThat(endAt(0, End.STOP)).isTrue();

        assertThat(markers()).containsExactly(new CleanShutdown(EPOCH), null);
    }

    @Test
    void aDoubtThatAnInterruptedStartHasFoundIsKept() throws Exception {
        fill(Before.CLEAN_STOP);
        Files.delete(base.resolve("a/recovery-point-offset-checkpoint"));
        Files.delete(base.resolve("b/recovery-point-offset-checkpoint"));

        assertThat(endAt(0, End.STOP)).isTrue();

        try (TestNode node = start()) {
            assertThat(node.partitions.hosted()).hasSize(LOGS).allMatch(node.partitions.recoveries()::takePossibleLoss);
        }
    }

    /** With its recovery point, the next start would take a new replica of that name for one that has lost its files. */
    @Test
    void aLogThatAnInterruptedStartHasSetAsideLeavesNoRecoveryPoint() throws Exception {
        fill(Before.CLEAN_STOP);
        TopicView orders = topics.get("orders");
        List<PartitionView> views = new ArrayList<>(orders.partitions());
        for (int index = 0; index < LOGS - 1; index++) {
            views.set(index, TestNode.view("orders", orders.id(), index, 1, 1, 2, List.of(2), Uuid.ZERO_UUID));
        }
        topics = Map.of("orders", new TopicView("orders", orders.id(), views));
        DirectoryFiles files = DirectoryFiles.of(base);

        for (int step = 0; endAt(step, End.STOP); step++) {
            for (Path directory : List.of(base.resolve("a"), base.resolve("b"))) {
                var points = new OffsetCheckpoint(directory.resolve("recovery-point-offset-checkpoint"));
                assertThat(points.readOrEmpty().keySet())
                        .allMatch(log -> Files.exists(directory.resolve(log.toString())));
            }
            files.restore(base);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aStartThatIsRefusedKeepsTheCheckpoints(Before before) throws Exception {
        fill(before);
        Path strange = Files.createDirectory(base.resolve("b/no partition"));

        TestNode refused = unloaded(new Applier(false), () -> {});
        refused.beginLoading();
        assertThatThrownBy(() -> refused.partitions.loaded().await()).hasMessageContaining("no partition");
        refused.create("later", 1);
        refused.close(NOT_REGISTERED);
        Files.delete(strange);

        assertThat(Stream.of("a/later-0", "b/later-0").map(base::resolve)).noneMatch(Files::exists);
        try (TestNode node = start()) {
            assertThat(read(node)).isEqualTo(logs);
            assertThat(node.previousEpoch).isEqualTo(before == Before.CLEAN_STOP ? EPOCH : -1);
        }
    }

    @Test
    void aCheckpointDuringTheLoadingKeepsTheOtherLogs() throws Exception {
        fill(Before.CRASH);
        Hold hold = new Hold(LOGS);
        TestNode node = unloaded(new Applier(false), hold);
        node.beginLoading();
        hold.reached.join();

        for (DataDirectory directory : node.directories()) {
            directory.checkpoints().writeAll();
        }
        DirectoryFiles left = DirectoryFiles.of(base);
        hold.released.complete(null);
        node.close();
        left.restore(base);

        try (TestNode next = start()) {
            assertThat(read(next)).isEqualTo(logs);
        }
    }

    @Test
    void aStopThatTimesOutAfterTheLoadingStoresTheOffsetsButNoMarker() throws Exception {
        fill(Before.CLEAN_STOP);
        TestNode node = unloaded(new Applier(true), () -> {});
        node.beginLoading();
        node.partitions.loaded().await();
        log(node, 0).leaderSide().deleteRecords(3, 1_000).await();
        List<Log> expected = read(node);

        assertThat(node.partitions.close(EPOCH)).isFalse();
        node.kill();

        assertThat(markers()).containsOnlyNulls();
        try (TestNode next = start()) {
            assertThat(read(next)).isEqualTo(expected);
        }
    }

    @Test
    void aLogThatStaysClosedStaysInDoubt() throws Exception {
        fill(Before.CLEAN_STOP);
        OffsetCheckpoint inDoubt = new OffsetCheckpoint(base.resolve("a/.highwater-in-doubt"));
        Map<TopicPartition, Long> all =
                new OffsetCheckpoint(base.resolve("a/recovery-point-offset-checkpoint")).readOrEmpty();
        inDoubt.write(all);

        new TestNode(Map.of(), base.resolve("a"), base.resolve("b")).close(EPOCH);

        assertThat(inDoubt.readOrEmpty()).isNotEmpty().isEqualTo(all);
    }

    /** Leaves the files as that end does. Returns false if the loading has fewer steps. */
    private boolean endAt(int step, End end) throws Exception {
        Hold hold = new Hold(step);
        Applier applier = new Applier(end == End.STOP_THAT_TIMES_OUT);
        TestNode node = unloaded(applier, hold);
        node.beginLoading();
        CompletableFuture.anyOf(
                        hold.reached,
                        node.partitions.loaded().toCompletionStage().toCompletableFuture())
                .join();
        if (end == End.STOP) {
            var unused = applier.awaited.thenRun(() -> hold.released.complete(null));
            node.close(NOT_REGISTERED);
            return hold.reached.isDone();
        }
        if (end == End.STOP_THAT_TIMES_OUT) {
            node.partitions.close(NOT_REGISTERED);
        }
        DirectoryFiles left = DirectoryFiles.of(base);
        hold.released.complete(null);
        applier.finish();
        node.kill();
        left.restore(base);
        return hold.reached.isDone();
    }

    /** Each log has three segments, and starts inside the first. */
    private void fill(Before before) throws Exception {
        TestNode node = start();
        node.create("orders", LOGS);
        for (int index = 0; index < LOGS; index++) {
            for (int i = 0; i < 8; i++) {
                log(node, index)
                        .leaderSide()
                        .produce(
                                Batches.of(node.clock.wallMs(), index + "-" + i + "x".repeat(500)),
                                VerificationGuards.ANY,
                                (short) -1,
                                1_000,
                                ValidationBudget.unbounded())
                        .await();
            }
            log(node, index).leaderSide().deleteRecords(2, 1_000).await();
        }
        topics = node.topics();
        logs = read(node);
        if (before == Before.CLEAN_STOP) {
            node.close(EPOCH);
            return;
        }
        for (DataDirectory directory : node.directories()) {
            directory.checkpoints().writeLogStarts();
            directory.checkpoints().writeHighWatermarks();
        }
        node.kill();
    }

    private TestNode start() throws Exception {
        return new TestNode(topics, SETTINGS, base.resolve("a"), base.resolve("b"));
    }

    private TestNode unloaded(Applier applier, Runnable onTime) throws Exception {
        return new TestNode(topics, SETTINGS, RemoteLogs.NONE, applier, onTime, base.resolve("a"), base.resolve("b"));
    }

    private List<CleanShutdown> markers() throws IOException {
        return Stream.of(CleanShutdown.read(base.resolve("a")), CleanShutdown.read(base.resolve("b")))
                .toList();
    }

    private static List<Log> read(TestNode node) {
        return IntStream.range(0, LOGS)
                .mapToObj(index -> read(log(node, index)))
                .toList();
    }

    private static Log read(Partition log) {
        List<String> values = new ArrayList<>();
        while (log.logStartOffset() + values.size() < log.logEndOffset()) {
            values.addAll(Batches.values(log.reads()
                    .readToLoad(log.logStartOffset() + values.size(), 1 << 20)
                    .buffer()));
        }
        return new Log(log.logStartOffset(), log.highWatermark(), log.logEndOffset(), values);
    }

    private static Partition log(TestNode node, int index) {
        return Objects.requireNonNull(node.partitions.lookup("orders", index).partition());
    }

    /** Holds all threads that load logs, once they have together passed so many steps. */
    private static final class Hold implements Runnable {
        final CompletableFuture<Void> reached = new CompletableFuture<>();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        private final AtomicInteger left;

        Hold(int steps) {
            left = new AtomicInteger(steps);
        }

        @Override
        public void run() {
            if (Thread.currentThread().getName().startsWith("highwater-recovery") && left.getAndDecrement() <= 0) {
                reached.complete(null);
                released.join();
            }
        }
    }

    /** Tells when a stop waits for it, and can let that wait time out at once. */
    private static final class Applier extends ThreadPoolExecutor {
        final CompletableFuture<Void> awaited = new CompletableFuture<>();
        private final boolean timesOut;

        Applier(boolean timesOut) {
            super(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
            this.timesOut = timesOut;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
            awaited.complete(null);
            return !timesOut && super.awaitTermination(timeout, unit);
        }

        void finish() throws InterruptedException {
            shutdown();
            assertThat(super.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        }
    }
}
