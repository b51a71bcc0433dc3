package io.highwater.broker.replicas.fetcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.replication.FetchPosition;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/** What fetchers do after errors of the leader, the network and this broker. */
class FetchersAfterErrorsTest extends FetchersFixture {
    @Test
    void startsANewSessionIfTheLeaderHasForgottenTheOldOne() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        leader.answer(answer(records(0, "a"), 1));
        leader.nextFetch();

        leader.answer(new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code()));
        FetchRequestData again = leader.nextFetch();

        assertThat(again.sessionId()).isZero();
        assertThat(again.sessionEpoch()).isZero();
        assertThat(asked(again).fetchOffset()).isEqualTo(1);
    }

    @Test
    void replacesASessionWithAWrongEpoch() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        leader.answer(answer(records(0, "a"), 1));
        leader.nextFetch();

        leader.answer(new FetchResponseData().setErrorCode(Errors.INVALID_FETCH_SESSION_EPOCH.code()));
        FetchRequestData again = leader.nextFetch();

        assertThat(again.sessionId()).isEqualTo(SESSION);
        assertThat(again.sessionEpoch()).isZero();
        assertThat(asked(again).fetchOffset()).isEqualTo(1);
    }

    @Test
    void aDamagedBatchIsFetchedAgain() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        MemoryRecords damaged = records(0, "a");
        damaged.buffer().put(damaged.sizeInBytes() - 1, (byte) 99);

        leader.answer(answer(damaged, 1));
        leader.nextFetch();

        assertThat(partition.logEndOffset()).isZero();
        leader.answer(answer(records(0, "a"), 1));
        leader.nextFetch();
        assertThat(partition.logEndOffset()).isEqualTo(1);
    }

    @Test
    void aNewConnectionStartsANewSession() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        leader.answer(answer(records(0, "a"), 1));
        leader.nextFetch();

        leader.disconnect();
        FetchRequestData again = leader.nextFetch();

        assertThat(leader.connections).isEqualTo(2);
        assertThat(again.sessionEpoch()).isZero();
        assertThat(asked(again).fetchOffset()).isEqualTo(1);
    }

    @Test
    void waitsLongerAfterEachFailure() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();

        for (int i = 0; i < 5; i++) {
            failsOnce.set(true);
            leader.answer(answer(records(0, "a"), 1));
            leader.disconnect();
            leader.nextFetch();
        }

        assertThat(List.of(20, 40, 80, 160, 320)).allMatch(delayMs -> clock.timersOf(delayMs) == 1);
        assertThat(leader.connections).isEqualTo(6);
        assertThat(partition.logEndOffset()).isZero();
    }

    @Test
    void fetchesAgainAfterAnException() throws IOException {
        failsOnce.set(true);

        follow(LEADER, EPOCH);
        leader.nextFetch();

        assertThat(failsOnce).isFalse();
    }

    /** Tiered storage restarts a log on a thread of its own, and does not tell the fetcher when that has ended. */
    @Test
    void fetchesAgainAfterSomethingElseHasHadTheLog() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        FetchPosition asked = Objects.requireNonNull(partition.followerSide().next());

        synchronized (node.checkpointLock()) { // which the restart waits for
            var unused = partition.followerSide().onLeaderBounds(asked, 100, 200);
            await().until(() -> partition.followerSide().next() == null);
            leader.answer(answer(MemoryRecords.EMPTY, 0));
            await().until(() -> fetchers.sample().get(0).requests() > 0);
            awaitEventLoops();
        }

        assertThat(asked(leader.nextFetch()).fetchOffset()).isEqualTo(100);
    }

    @Test
    void fetchesAgainAfterAnError() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();

        leader.answer(refused(Errors.UNKNOWN_LEADER_EPOCH));
        leader.nextFetch();
        leader.answer(answer(records(0, "a"), 1));
        leader.nextFetch();

        assertThat(partition.logEndOffset()).isEqualTo(1);
    }

    @Test
    void afterAnOldLeaderEpochWaitsForNewMetadata() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        leader.answer(refused(Errors.FENCED_LEADER_EPOCH));

        follow(LEADER, EPOCH + 1);
        FetchRequestData after = leader.nextFetch();

        assertThat(asked(after).currentLeaderEpoch()).isEqualTo(EPOCH + 1);
    }

    @Test
    void ignoresAResponseOfAFormerLeader() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        followWithAnotherTopic(node.create("others", 1).id());
        leader.answer(answer(MemoryRecords.EMPTY, 0));
        leader.nextFetch();
        follow(OTHER_LEADER, EPOCH + 1);

        leader.answer(answer(records(0, "a"), 1));

        leader.nextFetch();
        assertThat(partition.logEndOffset()).isZero();
    }
}
