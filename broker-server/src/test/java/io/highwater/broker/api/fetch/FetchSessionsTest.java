package io.highwater.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.RestingFetch;
import io.highwater.harness.OwnThread;
import io.highwater.scheduling.Clock;
import io.highwater.storage.segment.LogSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class FetchSessionsTest {
    private final AtomicLong nowMs = new AtomicLong();
    private final MemoryPool pool = new MemoryBudget(256 << 20, Clock.SYSTEM, tick -> {}).pool(Pool.FETCH_SESSIONS);
    private final int maxPartitions = (int) (pool.maxBytes() / FetchSessions.PARTITION_BYTES);
    private final FetchSessions sessions = new FetchSessions(2, pool, nowMs::get);

    @Test
    void aSessionCountsItsFetches() {
        FetchSession session = create(false, 1);

        assertThat(update(session, 1)).isEqualTo(Errors.NONE);
        assertThat(update(session, 1)).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
        assertThat(update(session, 2)).isEqualTo(Errors.NONE);
    }

    @Test
    void namesAndIdsDoNotMix() {
        FetchSession session = create(false, 1);

        assertThat(session.update(1, true, List.of(), List.of())).isEqualTo(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
    }

    @Test
    void changesAreTakenAndTheForgottenForgotten() {
        FetchSession session = create(false, 3);

        session.update(
                1,
                false,
                List.of(wanted(0, 7), wanted(9, 1)),
                List.of(new ForgottenTopic().setTopic("orders").setPartitions(List.of(1))));

        assertThat(session.wanted())
                .extracting(RequestedPartition::index, RequestedPartition::fetchOffset)
                .containsExactly(tuple(0, 7L), tuple(2, 0L), tuple(9, 1L));
    }

    @Test
    void onlyNewsIsTold() {
        FetchSession session = create(false, 1);

        assertThat(session.tell(wanted(0, 0), answer(5, 0, Errors.NONE))).isTrue();
        assertThat(session.tell(wanted(0, 0), answer(5, 0, Errors.NONE))).isFalse();
        assertThat(session.tell(wanted(0, 0), answer(6, 0, Errors.NONE))).isTrue();
        assertThat(session.tell(wanted(0, 0), answer(6, 1, Errors.NONE))).isTrue();
        assertThat(session.tell(wanted(1, 0), answer(6, 1, Errors.NONE)))
                .as("not in the session")
                .isFalse();
    }

    @Test
    void anErrorIsToldEveryTimeAndSoIsWhatFollows() {
        FetchSession session = create(false, 1);
        session.tell(wanted(0, 0), answer(5, 0, Errors.NONE));

        assertThat(session.tell(wanted(0, 0), answer(-1, -1, Errors.NOT_LEADER_OR_FOLLOWER)))
                .isTrue();
        assertThat(session.tell(wanted(0, 0), answer(-1, -1, Errors.NOT_LEADER_OR_FOLLOWER)))
                .isTrue();
        assertThat(session.tell(wanted(0, 0), answer(5, 0, Errors.NONE))).isTrue();
    }

    @Test
    void whoWentAstrayIsToldTheHighWatermarkAgain() {
        FetchSession session = create(false, 1);
        PartitionData astray = answer(5, 0, Errors.NONE)
                .setDivergingEpoch(new EpochEndOffset().setEpoch(1).setEndOffset(5));

        assertThat(session.tell(wanted(0, 0), astray)).isTrue();
        assertThat(session.tell(wanted(0, 0), answer(5, 0, Errors.NONE))).isTrue();
        assertThat(session.tell(wanted(0, 0), answer(5, 0, Errors.NONE))).isFalse();
    }

    @ParameterizedTest(name = "the partition agrees: {0}")
    @ValueSource(booleans = {false, true})
    void aPartitionKeepsItsPlaceThroughARest(boolean agrees) {
        List<RequestedPartition> three = IntStream.range(0, 3)
                .mapToObj(index -> new RequestedPartition("orders", Uuid.ZERO_UUID, index, 7, 1, 0, 0, 0, 7))
                .toList();
        FetchSession session = new FetchSession(1, false, three);
        session.tell(three.get(0), answer(7, 0, Errors.NONE));
        var atEnd = new FetchOutcome(Errors.NONE, 7, 7, 0, LogSlice.empty(-1, -1, -1), null, null, -1, -1, null);
        List<RestingFetch> rests = new ArrayList<>();

        assertThat(session.rest(three.get(0), atEnd, rest -> rests.add(rest) && agrees))
                .isEqualTo(agrees);
        rests.get(0).wake();

        assertThat(session.wanted()).isEqualTo(three);
    }

    @Test
    void aFollowerIsToldTheHighWatermarkUntilItKnowsIt() {
        FetchSession session = create(true, 1);
        RequestedPartition knowing3 = new RequestedPartition("orders", Uuid.ZERO_UUID, 0, 5, 1024, -1, -1, 0, 3);
        session.update(1, false, List.of(knowing3), List.of());

        assertThat(session.tell(knowing3, answer(5, 0, Errors.NONE))).isTrue();
        assertThat(session.tell(knowing3, answer(5, 0, Errors.NONE))).isTrue();

        RequestedPartition knowing5 = new RequestedPartition("orders", Uuid.ZERO_UUID, 0, 5, 1024, -1, -1, 0, 5);
        session.update(2, false, List.of(knowing5), List.of());
        assertThat(session.tell(knowing5, answer(5, 0, Errors.NONE))).isFalse();
        assertThat(session.tell(knowing5, answer(6, 0, Errors.NONE))).isTrue();
    }

    @Test
    void aFollowerIsToldOfDeletedRecordsUntilItHasDeletedThem() {
        FetchSession session = create(true, 1);
        RequestedPartition keepingAll = new RequestedPartition("orders", Uuid.ZERO_UUID, 0, 5, 1024, -1, -1, 0, 5);
        session.update(1, false, List.of(keepingAll), List.of());

        assertThat(session.tell(keepingAll, answer(5, 3, Errors.NONE))).isTrue();
        assertThat(session.tell(keepingAll, answer(5, 3, Errors.NONE))).isTrue();

        RequestedPartition from3 = new RequestedPartition("orders", Uuid.ZERO_UUID, 0, 5, 1024, -1, -1, 3, 5);
        session.update(2, false, List.of(from3), List.of());
        assertThat(session.tell(from3, answer(5, 3, Errors.NONE))).isFalse();
    }

    @Test
    void whoGotRecordsIsReadLastNextTime() {
        FetchSession session = create(false, 3);
        MemoryRecords some = MemoryRecords.readableRecords(java.nio.ByteBuffer.allocate(10));

        session.tell(wanted(0, 0), answer(1, 0, Errors.NONE).setRecords(some));

        assertThat(session.wanted()).extracting(RequestedPartition::index).containsExactly(1, 2, 0);
    }

    @Test
    void whenFullANewcomerGetsNoSession() {
        create(false, 1);
        create(false, 1);

        assertThat(sessions.create(false, false, wanted(1))).isNull();
        assertThat(sessions.size()).isEqualTo(2);
    }

    @Test
    void aFollowerTakesTheSmallestSessionOfAConsumer() {
        FetchSession large = create(false, 3);
        FetchSession small = create(false, 1);

        assertThat(sessions.create(true, false, wanted(1))).isNotNull();

        assertThat(sessions.find(small.id())).isNull();
        assertThat(sessions.find(large.id())).isNotNull();
        assertThat(sessions.evictions()).isEqualTo(1);
    }

    @Test
    void aConsumerNeverTakesTheSessionOfABusyFollower() {
        FetchSession one = create(true, 1);
        FetchSession other = create(true, 1);
        nowMs.addAndGet(FetchSessions.MIN_LIFE_MS + 1);
        sessions.touch(one);
        sessions.touch(other);

        assertThat(sessions.create(false, false, wanted(5))).isNull();
    }

    @Test
    void aLargerSessionTakesTheOldPlaceOfASmallerOneOnlyAfterTwoMinutes() {
        FetchSession first = create(false, 1);
        FetchSession second = create(false, 1);
        assertThat(sessions.create(false, false, wanted(5))).isNull();
        nowMs.addAndGet(FetchSessions.MIN_LIFE_MS + 1);
        sessions.touch(first);
        sessions.touch(second);

        assertThat(sessions.create(false, false, List.of())).as("smaller").isNull();
        assertThat(sessions.create(false, false, wanted(5))).as("larger").isNotNull();
    }

    @Test
    void aSessionThatNobodyUsesGoesFirst() {
        FetchSession idle = create(true, 9);
        FetchSession used = create(false, 1);
        nowMs.addAndGet(FetchSessions.MIN_LIFE_MS + 1);
        sessions.touch(used);

        create(false, 1);

        assertThat(sessions.find(idle.id())).isNull();
        assertThat(sessions.find(used.id())).isNotNull();
        assertThat(sessions.partitions()).isEqualTo(2);
    }

    @Test
    void abandonedSessionsDoNotUseUpThePartitionsForEver() {
        create(false, maxPartitions);
        assertThat(sessions.create(false, false, wanted(1))).isNull();
        nowMs.addAndGet(FetchSessions.MIN_LIFE_MS + 1);

        assertThat(sessions.create(false, false, wanted(1))).isNotNull();
        assertThat(sessions.partitions()).isOne();
        assertThat(pool.usedBytes()).isEqualTo(FetchSessions.PARTITION_BYTES);
    }

    @Test
    void longTopicNamesCountAtTheirSize() {
        FetchSession session = create(false, 1);
        String name = "n".repeat(32_000);

        session.update(
                1,
                false,
                IntStream.range(0, maxPartitions / 500)
                        .mapToObj(i -> new RequestedPartition(name, Uuid.ZERO_UUID, i, 0, 1, -1, -1, -1, 0))
                        .toList(),
                List.of());
        sessions.touch(session);

        assertThat(sessions.find(session.id())).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"UNKNOWN_TOPIC_ID", "UNKNOWN_TOPIC_OR_PARTITION", "TOPIC_AUTHORIZATION_FAILED"})
    void aSessionOfUnknownOrForbiddenPartitionsGivesWayAtOnce(Errors error) {
        FetchSession reading = create(false, 1);
        FetchSession refused = create(false, 3);
        refused.wanted().forEach(partition -> refused.tell(partition, answer(-1, -1, error)));

        assertThat(sessions.create(false, false, wanted(1))).isNotNull();
        assertThat(sessions.find(reading.id())).isSameAs(reading);
        assertThat(sessions.find(refused.id())).isNull();
    }

    @Test
    void evictionsFollowTheRulesWhileSessionsComeChangeAndGo() {
        int maxSessions = 6;
        FetchSessions cache = new FetchSessions(maxSessions, pool, nowMs::get);
        List<Known> known = new ArrayList<>();
        Random random = new Random(1);
        for (int step = 0; step < 20_000; step++) {
            long now = nowMs.addAndGet(random.nextInt(6_000));
            Known one = known.isEmpty() ? null : known.get(random.nextInt(known.size()));
            int action = random.nextInt(20);
            if (one == null || action < 4) {
                Known added = new Known(random.nextInt(4) == 0, 1 + random.nextInt(6), now);
                List<Known> victims = known.size() < maxSessions ? List.of() : victims(known, added, now);

                added.session = cache.create(added.isFollower, false, wanted(added.size));

                assertThat(added.session != null).isEqualTo(known.size() < maxSessions || !victims.isEmpty());
                List<Known> gone = known.stream()
                        .filter(each -> cache.find(each.session.id()) == null)
                        .toList();
                assertThat(gone).isSubsetOf(victims).hasSize(Math.min(1, victims.size()));
                known.removeAll(gone);
                if (added.session != null) {
                    known.add(added);
                }
            } else if (action == 4) {
                cache.close(one.session.id());
                known.remove(one);
                read(one, Errors.UNKNOWN_TOPIC_ID); // its last fetch ends late
            } else {
                if (action < 8) {
                    one.session.update(one.epoch++, false, List.of(wanted(one.size++, 0)), List.of());
                }
                cache.touch(one.session);
                one.usedMs = now;
                read(one, action == 8 ? Errors.UNKNOWN_TOPIC_ID : Errors.NONE);
            }
        }
        assertThat(cache.evictions()).as("the cache was full often").isGreaterThan(500);
    }

    @Test
    void aFetchThatGetsNoSessionLooksAtNoOtherSession() throws Exception {
        FetchSession first = create(false, 1);
        FetchSession second = create(false, 1);

        synchronized (first) {
            synchronized (second) {
                assertThat(OwnThread.supply(() -> sessions.create(false, false, wanted(1)))
                                .get(1, TimeUnit.MINUTES))
                        .isNull();
            }
        }
    }

    /** What the test knows of a session. */
    private static final class Known {
        final boolean isFollower;
        final long createdMs;
        FetchSession session;
        int epoch = 1;
        int size;
        long usedMs;
        boolean isUnreadable;

        Known(boolean isFollower, int size, long nowMs) {
            this.isFollower = isFollower;
            this.size = size;
            this.createdMs = nowMs;
            this.usedMs = nowMs;
        }

        long worth() {
            return (isFollower ? 1_000_000L : 0) + size;
        }
    }

    /** The rules as a scan: each of these may give way. */
    private static List<Known> victims(List<Known> known, Known added, long now) {
        List<Known> useless = known.stream()
                .filter(each ->
                        now - each.usedMs > FetchSessions.MIN_LIFE_MS || (each.isUnreadable && !each.isFollower))
                .toList();
        List<Known> lesser = known.stream()
                .filter(each ->
                        now - each.createdMs > FetchSessions.MIN_LIFE_MS || (added.isFollower && !each.isFollower))
                .filter(each -> each.worth() < added.worth())
                .toList();
        long least = lesser.stream().mapToLong(Known::worth).min().orElse(0);
        return useless.isEmpty()
                ? lesser.stream().filter(each -> each.worth() == least).toList()
                : useless;
    }

    private static void read(Known one, Errors error) {
        one.session.wanted().forEach(partition -> one.session.tell(partition, answer(0, 0, error)));
        one.isUnreadable = error != Errors.NONE;
    }

    private FetchSession create(boolean privileged, int partitions) {
        return Objects.requireNonNull(sessions.create(privileged, false, wanted(partitions)));
    }

    private static Errors update(FetchSession session, int epoch) {
        return session.update(epoch, false, List.of(), List.of());
    }

    private static List<RequestedPartition> wanted(int partitions) {
        return IntStream.range(0, partitions).mapToObj(i -> wanted(i, 0)).toList();
    }

    private static RequestedPartition wanted(int index, long offset) {
        return new RequestedPartition("orders", Uuid.ZERO_UUID, index, offset, 1024, -1, -1, -1, Long.MAX_VALUE);
    }

    private static PartitionData answer(long highWatermark, long logStart, Errors error) {
        return new PartitionData()
                .setHighWatermark(highWatermark)
                .setLogStartOffset(logStart)
                .setErrorCode(error.code())
                .setRecords(MemoryRecords.EMPTY);
    }
}
