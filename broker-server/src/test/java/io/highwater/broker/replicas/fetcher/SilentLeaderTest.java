package io.highwater.broker.replicas.fetcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.replication.health.FollowerLinks;
import java.io.IOException;
import java.net.SocketException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Leaders that are silent, slow or elsewhere. A fetch may wait for 500 ms. */
class SilentLeaderTest extends FetchersFixture {
    @Test
    void aSilentConnectionIsReplacedAndItsFirstFetchDoesNotWait() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();

        pass(1_950);
        assertThat(fetchers.unreachableLeaders()).isEmpty();
        pass(50);
        assertThat(fetchers.unreachableLeaders()).containsExactly(LEADER);
        assertIsReset();
        FetchRequestData first = leader.nextFetch();
        assertThat(fetchers.unreachableLeaders()).containsExactly(LEADER);
        leader.answer(answer(MemoryRecords.EMPTY, 0));
        FetchRequestData second = leader.nextFetch();

        assertThat(first.maxWaitMs()).isZero();
        assertThat(second.maxWaitMs()).isEqualTo(500);
        assertIsReachable();
    }

    @Test
    void aLeaderThatAcceptsAndNeverAnswersIsGivenUp() throws IOException {
        follow(LEADER, EPOCH);
        leader.read();

        pass(1_500);

        assertThat(fetchers.unreachableLeaders()).containsExactly(LEADER);
        assertIsReset();
        leader.nextFetch();
    }

    @Test
    void aSlowLeaderIsReportedButGetsMoreTime() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        pass(2_000);
        assertIsReset();
        leader.nextFetch();
        pass(1_500);
        assertIsReset();
        leader.nextFetch();

        pass(2_950);
        leader.answer(answer(records(0, "a"), 1));
        leader.nextFetch();
        assertIsReachable();
        pass(2_000);
        assertThat(fetchers.unreachableLeaders()).containsExactly(LEADER);
        leader.answer(answer(records(1, "b"), 2));
        leader.nextFetch();

        assertIsReachable();
        assertThat(leader.connections).isEqualTo(3);
        assertThat(partition.logEndOffset()).isEqualTo(2);
    }

    @Test
    void aResponseThatTricklesIsLeftAlone() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        byte[] response = leader.frame(answer(records(0, "a"), 1));

        for (int i = 0; i < 10; i++) {
            pass(1_000);
            send(response, i, 1);
        }
        assertThat(fetchers.unreachableLeaders()).isEmpty();
        send(response, 10, response.length - 10);
        leader.nextFetch();

        assertThat(leader.connections).isOne();
        assertThat(partition.logEndOffset()).isOne();
    }

    @Test
    void aLeaderIsReachableAgainWhileALargeResponseArrives() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        pass(2_000);
        assertIsReset();
        leader.nextFetch();
        byte[] response = leader.frame(answer(records(0, "a".repeat(2 * FollowerLinks.LARGE_BYTES)), 1));

        send(response, 0, 20);
        assertThat(fetchers.unreachableLeaders()).containsExactly(LEADER);
        send(response, 20, FollowerLinks.LARGE_BYTES);

        await().until(() -> fetchers.unreachableLeaders().isEmpty());
    }

    @Test
    void aResponseThatStopsHalfWayIsGivenUp() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        pass(1_000);
        send(leader.frame(answer(records(0, "a"), 1)), 0, 20);

        pass(1_500);

        assertIsReset();
    }

    @Test
    void aPauseOfThisProcessIsNoSilence() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        pass(1_900);

        network.clock.jump(10_000);

        assertThat(fetchers.unreachableLeaders()).isEmpty();
        leader.answer(answer(records(0, "a"), 1));
        leader.nextFetch();
        assertThat(leader.connections).isOne();
    }

    @Test
    void aRequestBehindAFetchDoesNotMakeItDueEarlier() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        followWithAnotherTopic(node.create("others", 1).id());
        leader.read();

        pass(1_950);

        assertThat(fetchers.unreachableLeaders()).isEmpty();
    }

    @Test
    void aBrokenConnectionCountsUntilAUsefulResponse() throws IOException {
        follow(LEADER, EPOCH);
        leader.nextFetch();

        leader.disconnect();
        leader.nextFetch();
        leader.answer(new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code()));
        leader.nextFetch();

        assertThat(fetchers.unreachableLeaders()).containsExactly(LEADER);
        leader.answer(answer(MemoryRecords.EMPTY, 0));
        leader.nextFetch();
        assertIsReachable();
    }

    @Test
    void aLeaderWithoutPartitionsIsNotUnreachable() throws IOException {
        follow(OTHER_LEADER, EPOCH);
        await().until(() -> fetchers.unreachableLeaders().contains(OTHER_LEADER));

        follow(LEADER, EPOCH + 1);

        assertThat(fetchers.unreachableLeaders()).doesNotContain(OTHER_LEADER);
    }

    @Test
    void aFetcherWithoutPartitionsClosesAConnectionThatIsNotReadyYet() throws IOException {
        follow(LEADER, EPOCH);
        leader.read();

        node.delete("orders");

        assertThat(leader.socket().getInputStream().read()).isEqualTo(-1);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theNameIsResolvedAgainAtOnceAfterAnAttemptHasTimedOut() throws IOException {
        network.nextLookupIsDead(leader.port());

        follow(LEADER, EPOCH);
        FetchRequestData first = leader.nextFetch();

        assertThat(first.maxWaitMs()).isZero();
        assertThat(clock.timersOf(0)).isPositive();
        assertThat(fetchers.unreachableLeaders()).containsExactly(LEADER);
    }

    private void pass(long ms) {
        awaitEventLoops();
        network.clock.pass(ms);
    }

    /** Returns when the fetcher has read them. */
    private void send(byte[] response, int from, int length) throws IOException {
        awaitEventLoops();
        long before = network.clock.readings();
        leader.socket().setTcpNoDelay(true);
        leader.socket().getOutputStream().write(response, from, length);
        await().until(() -> network.clock.readings() > before);
    }

    private void assertIsReset() throws IOException {
        assertThatThrownBy(() -> leader.socket().getInputStream().read()).isInstanceOf(SocketException.class);
        leader.disconnect();
    }

    private void assertIsReachable() {
        awaitEventLoops();
        assertThat(fetchers.unreachableLeaders()).isEmpty();
    }
}
