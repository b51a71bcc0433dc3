package io.highwater.broker.limits.quota;

import org.apache.kafka.common.TopicPartition;

/** The new replicas that the balancer has under way, and the rate that they share on each broker. Any thread. */
public interface ThrottledCopies {
    /** There are none. */
    ThrottledCopies NONE = new ThrottledCopies() {
        @Override
        public boolean includes(TopicPartition partition, int follower) {
            return false;
        }

        @Override
        public long bytesPerSecond() {
            return ReplicationThrottle.UNLIMITED;
        }
    };

    /** Whether this follower's replica is one of them. Hot. */
    boolean includes(TopicPartition partition, int follower);

    /** Their limit. */
    long bytesPerSecond();
}
