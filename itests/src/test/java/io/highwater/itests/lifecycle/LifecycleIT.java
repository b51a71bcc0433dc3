package io.highwater.itests.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.highwater.itests.lifecycle.History.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random histories: topics are created and deleted, logs truncated and moved, brokers stopped and killed. After each
 * restart all acknowledged records must be there, and deleted ones must not. CI runs the same seeds; the
 * profile {@code lifecycle} runs new ones for a given time. {@code -Dseed=N} runs one seed, {@code -Dbrokers=3} uses
 * three brokers for all. With a time, {@code -Dseed} is the first seed.
 *
 * <p>Histories of old clusters add compaction, transactions, repeated logins, expiry and counters at their limits. In
 * none of them does a replica miss records for longer than {@code delete.retention.ms}: see {@link OldHistoryGenerator}.
 *
 * <p>The last line of a run counts the histories in which each kind of event was seen.
 * {@code -Dhighwater.log.level=INFO} logs each step among the lines of the brokers.
 *
 * <p>Histories of new and old clusters have no corrupt files or lost writes: their kills keep the page cache. Tiered
 * histories and two fixed ones flip bits, but not in the store. Short histories have no shortened metadata log, because
 * Kafka's quorum deletes old segments only once a minute, and no setting changes that. One in six histories of 120
 * steps on three brokers keeps a node away until then.
 *
 * <p>A history also fails if a deleted key is back, {@code read_committed} returns an open or aborted record, a batch
 * is stored twice, a producer without a rival or a timeout gets a fatal error, a group has other offsets than it
 * committed, a share group misses a record or gets an accepted one again, idle state does not expire, or a scrub finds
 * unexpected corruption. Further options are {@code -Dsteps}, {@code -Dtiered}, {@code -DshrinkSeconds} and {@code
 * -DmaxFailures}.
 *
 * <p>At the end, a history is read with each replica as leader. Threads are real, so a seed may need several attempts
 * to fail again.
 */
@Tag("long")
class LifecycleIT {
    private static final long SEED = Long.getLong("seed", -1);
    private static final Duration DURATION = Duration.ofMinutes(Integer.getInteger("highwater.lifecycle.minutes", 0));

    /** Without {@code -Dbrokers}, every fourth seed has three brokers, which takes longer; the others have one. */
    private static final int SEEDS_PER_CLUSTER = 4;

    /** Odd, so that both kinds of old histories get three brokers. */
    private static final int SEEDS_PER_OLD_CLUSTER = 3;

    private static final int BROKERS = Integer.getInteger("brokers", 0);

    /** A run with a time ends early after so many. */
    private static final int MAX_FAILURES = Integer.getInteger("maxFailures", 5);

    /** Time limit for finding a shorter history that fails. */
    private static final Duration SHRINK_AT_MOST = Duration.ofSeconds(Integer.getInteger("shrinkSeconds", 180));

    /** Length of the history of an old cluster. */
    private static final int STEPS =
            Integer.getInteger("steps", DURATION.isZero() ? 60 : OldHistoryGenerator.LONG_HISTORY);

    /** One letter for each topic; histories have a, b and c. */
    private static final TieredTopics TIERED = new TieredTopics(System.getProperty("tiered", "b")
            .chars()
            .mapToObj(Character::toString)
            .collect(Collectors.toSet()));

    private final List<String> failures = new ArrayList<>();

    private final Coverage coverage = new Coverage();

    @Test
    void acknowledgedRecordsAreKeptAndDeletedOnesAreNot() {
        run(LongStream.rangeClosed(1, 4), seed -> HistoryGenerator.generate(seed, brokers(seed, SEEDS_PER_CLUSTER)));

        if (SEED < 0 && DURATION.isZero() && BROKERS == 0) {
            assertThat(coverage.steps())
                    .contains(
                            TopicSteps.CreateTopic.class,
                            TopicSteps.DeleteTopic.class,
                            TopicSteps.AddPartitions.class,
                            TopicSteps.Configure.class,
                            TopicSteps.MoveToBrokers.class,
                            RecordSteps.Produce.class,
                            RecordSteps.DeleteRecords.class,
                            GroupSteps.CommitOffset.class,
                            GroupSteps.ConsumeShared.class,
                            GroupSteps.DeleteGroup.class,
                            DiskSteps.MoveToDisk.class,
                            DiskSteps.StartWithoutDisk.class,
                            BrokerSteps.Restart.class,
                            BrokerSteps.Kill.class,
                            BrokerSteps.KillDuring.class,
                            BrokerSteps.Leave.class,
                            BrokerSteps.Return.class,
                            BrokerSteps.PowerCut.class);
        }
    }

    @Test
    @Tag("soak")
    void oldClustersKeepTheirRecordsAndClients() {
        run(
                LongStream.of(1, 6),
                seed -> OldHistoryGenerator.generate(seed, brokers(seed, SEEDS_PER_OLD_CLUSTER), STEPS));

        if (SEED < 0 && DURATION.isZero()) {
            // These depend on the speed of cleaner and retention, or need a long history.
            assertThat(coverage.seen())
                    .containsAll(EnumSet.complementOf(EnumSet.of(
                            Coverage.Event.TOMBSTONE_EXPIRED,
                            Coverage.Event.METADATA_DELETED,
                            Coverage.Event.REMOTE_RECORD_READ,
                            Coverage.Event.SHARED_RECORD_DELIVERED_AGAIN)));
        }
    }

    @Test
    @Tag("gate")
    void theRecordsOfARecreatedTopicAreKeptAfterAKill() {
        assertThat(KnownHistories.recreatedTopicAndKill().run()).isNull();
    }

    @Test
    void topicsAreKeptAfterAPowerCutWithAMissingDisk() {
        assertThat(KnownHistories.powerCutAndMissingDisk().run()).isNull();
    }

    @Test
    @Tag("gate")
    void aReplicaThatWasAwayBringsNoDeletedRecordsBack() {
        assertThat(KnownHistories.awayUntilTombstonesExpire().run()).isNull();
    }

    @Test
    void aShareGroupGoesOnAfterRestartsAndBeginsAnewWithARecreatedTopic() {
        Step write = new RecordSteps.Produce("a", 0, new Batch(10, 10, Batch.Producer.IDEMPOTENT, false), true);
        Step consume = new GroupSteps.ConsumeShared("a", 0, 1);
        Step consumeReleased = new GroupSteps.ConsumeShared("a", 0, 2);
        Step create = new TopicSteps.CreateTopic("a", 1, 1, Map.of());
        List<Step> steps = List.of(
                create,
                write,
                consume,
                new BrokerSteps.Kill(1),
                consumeReleased,
                new TopicSteps.DeleteTopic("a"),
                create,
                write,
                consume,
                new BrokerSteps.Restart(1),
                consumeReleased);

        assertThat(new History(1, Map.of(), steps).run(coverage)).isNull();
        assertThat(coverage.seen()).contains(Coverage.Event.SHARED_RECORD_DELIVERED_AGAIN);
    }

    @Test
    void offsetsAreKeptWhenAGroupBecomesAStreamsGroup() {
        List<Step> steps = List.of(
                new TopicSteps.CreateTopic("a", 2, 1, Map.of()),
                new GroupSteps.CommitOffset("g", "a", 0, 5),
                new GroupSteps.RunStreams("g", "a"),
                new BrokerSteps.Kill(1),
                new GroupSteps.CommitOffset("g", "a", 1, 7),
                new GroupSteps.RunStreams("g", "a"),
                new BrokerSteps.Restart(1),
                new GroupSteps.DeleteGroup("g"));

        assertThat(new History(1, Map.of(), steps).run()).isNull();
    }

    @Test
    void damagedReplicasAreRepaired() {
        assertThat(KnownHistories.damagedReplicas().run()).isNull();
    }

    @Test
    void aTieredTopicIsReadFromTheStoreAndLeavesNothingThere() {
        assertThat(KnownHistories.tieredTopic().run(coverage)).isNull();
        assertThat(coverage.seen()).contains(Coverage.Event.REMOTE_RECORD_READ);
    }

    @Test
    @Tag("soak")
    void tieredStorageKeepsItsRecordsWhateverElseHappens() {
        runAsGenerated(LongStream.of(1, 3), TieredHistories::generate);

        assertThat(coverage.seen()).contains(Coverage.Event.REMOTE_RECORD_READ, Coverage.Event.RECORD_COMPACTED);
    }

    @Test
    @Tag("soak")
    void aDrainKeepsAllRecordsWhateverElseHappens() {
        runAsGenerated(LongStream.of(1), DrainHistories::generate);
    }

    private static int brokers(long seed, int seedsPerCluster) {
        return BROKERS > 0 ? BROKERS : seed % seedsPerCluster == 0 ? 3 : 1;
    }

    private void run(LongStream seedsOfABuild, LongFunction<History> generator) {
        runAsGenerated(seedsOfABuild, seed -> TIERED.withOutagesIn(generator.apply(seed)));
    }

    private void runAsGenerated(LongStream seedsOfABuild, LongFunction<History> generator) {
        long startNanos = System.nanoTime();
        LongStream seeds = SEED >= 0 ? LongStream.of(SEED) : seedsOfABuild;
        if (!DURATION.isZero()) {
            seeds = LongStream.iterate(
                    SEED >= 0 ? SEED : System.currentTimeMillis(),
                    seed -> System.nanoTime() - startNanos < DURATION.toNanos() && failures.size() < MAX_FAILURES,
                    seed -> seed + 1);
        }
        seeds.forEach(seed -> runSeed(seed, BackupSteps.addTo(generator.apply(seed))));
        System.out.printf("%d histories failed; histories with each event: %s%n", failures.size(), coverage);
        if (!failures.isEmpty()) {
            fail(String.join("\n\n", failures));
        }
    }

    private void runSeed(long seed, History history) {
        long startNanos = System.nanoTime();
        Failure failure = history.run(coverage);
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        if (failure == null) {
            System.out.printf("seed %d passes in %d s%n", seed, seconds);
            return;
        }
        System.out.printf(
                "seed %d fails after %d s in step %d (%s); looking for a shorter history%n",
                seed, seconds, failure.step(), failure.cause());
        failure.cause().printStackTrace(System.out); // the shortest history may fail in another way
        Shrinker shrinker = new Shrinker(history, failure, SHRINK_AT_MOST);
        shrinker.run();
        String found = "The shortest history that fails (-Dseed=%d -Dbrokers=%d -Dsteps=%d runs the whole history):%n%s"
                .formatted(seed, history.brokers(), STEPS, shrinker);
        System.out.println(found);
        failures.add(found);
    }
}
