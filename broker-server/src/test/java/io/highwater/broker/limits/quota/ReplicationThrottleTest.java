package io.highwater.broker.limits.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.time.ManualClock;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ReplicationThrottleTest {
    private static final int NODE = 1;

    private final ManualClock clock = new ManualClock();
    private final Map<String, String> lists =
            Map.of("all", "*", "some", "0:1, 1:2,2:1", "none", "", "huge", "99999999999:1,3:1");
    private long rate = 1_000;
    private final ReplicationThrottle throttle =
            new ReplicationThrottle(NODE, () -> rate, lists::get, ThrottledCopies.NONE, 11, 1_000, clock);

    @Test
    void theBalancersLimitHoldsBackOnlyItsNewReplica() {
        TopicPartition moved = new TopicPartition("none", 0);
        ThrottledCopies toBroker9 = new ThrottledCopies() {
            @Override
            public boolean includes(TopicPartition partition, int follower) {
                return partition.equals(moved) && follower == 9;
            }

            @Override
            public long bytesPerSecond() {
                return 1_000;
            }
        };
        ReplicationThrottle both = new ReplicationThrottle(NODE, () -> rate, lists::get, toBroker9, 11, 1_000, clock);

        both.record(moved, 8, 1_000_000);
        assertThat(both.holdsBack(moved, 9)).isFalse();
        both.record(moved, 9, 1_000_000);

        assertThat(both.holdsBack(moved, 9)).isTrue();
        assertThat(both.holdsBack(moved, 8))
                .as("a replica that fell out of sync")
                .isFalse();
        assertThat(both.holdsBack(new TopicPartition("all", 0), 9))
                .as("under the operator's throttle")
                .isFalse();
    }

    @Test
    void appliesToListedReplicasOfThisBroker() {
        assertThat(throttle.appliesTo(new TopicPartition("all", 7))).isTrue();
        assertThat(throttle.appliesTo(new TopicPartition("some", 0))).isTrue();
        assertThat(throttle.appliesTo(new TopicPartition("some", 1))).isFalse();
        assertThat(throttle.appliesTo(new TopicPartition("some", 2))).isTrue();
        assertThat(throttle.appliesTo(new TopicPartition("none", 0))).isFalse();
        assertThat(throttle.appliesTo(new TopicPartition("unknown", 0))).isFalse();
    }

    @Test
    void aNumberThatNoPartitionHasSpoilsNothing() {
        assertThat(throttle.appliesTo(new TopicPartition("huge", 3))).isTrue();
    }

    @Test
    void withoutARateItAppliesToNobody() {
        rate = ReplicationThrottle.UNLIMITED;

        assertThat(throttle.appliesTo(new TopicPartition("all", 0))).isFalse();
    }

    @Test
    void whatWentTooFastIsMadeUpForByTime() {
        throttle.record(3_000);
        assertThat(throttle.isExceeded()).isTrue();

        clock.advance(2_999);
        assertThat(throttle.isExceeded()).isTrue();

        clock.advance(1);
        assertThat(throttle.isExceeded()).isFalse();
    }

    @Test
    void theTimeBeforeTheFirstBytesIsNoCredit() {
        for (int idleMs = 0; idleMs <= 12_000; idleMs += 500) {
            ReplicationThrottle started =
                    new ReplicationThrottle(NODE, () -> rate, lists::get, ThrottledCopies.NONE, 11, 1_000, clock);
            clock.advance(idleMs);

            started.record(3_000);
            clock.advance(2_999);

            assertThat(started.isExceeded()).as("after %d idle ms", idleMs).isTrue();
        }
    }

    @Test
    void theListOfADeletedTopicIsNotKept() {
        Map<String, String> topics = new HashMap<>(Map.of("orders", String.join(",", "0:1", "1:1")));
        ReplicationThrottle ofTopics =
                new ReplicationThrottle(NODE, () -> rate, topics::get, ThrottledCopies.NONE, 11, 1_000, clock);
        assertThat(ofTopics.appliesTo(new TopicPartition("orders", 0))).isTrue();

        WeakReference<String> list = new WeakReference<>(topics.remove("orders"));
        System.gc();

        assertThat(list.get()).isNull();
        assertThat(ofTopics.appliesTo(new TopicPartition("orders", 0))).isFalse();
    }

    @Test
    void oldWindowsAreForgotten() {
        throttle.record(1_000_000);

        clock.advance(11_000);
        throttle.record(500);

        assertThat(throttle.isExceeded()).isFalse();
    }
}
