package io.highwater.broker.api.fetch;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.jspecify.annotations.Nullable;

/**
 * One partition in a fetch request.
 *
 * @param topic the topic's name; empty from v13 on
 * @param topicId its topic's id; zero before v13
 * @param index of the partition
 * @param fetchOffset first offset wanted
 * @param maxBytes of this partition
 * @param currentLeaderEpoch the leader epoch that the reader knows, -1 if it does not say
 * @param lastFetchedEpoch leader epoch of the reader's last record, -1 if it does not say
 * @param logStartOffset the first offset a follower keeps, -1 for consumers
 * @param knownHighWatermark the high watermark a follower knows, from v18 on; the largest number if it does not say
 */
record RequestedPartition(
        String topic,
        Uuid topicId,
        int index,
        long fetchOffset,
        int maxBytes,
        int currentLeaderEpoch,
        int lastFetchedEpoch,
        long logStartOffset,
        long knownHighWatermark) {

    static RequestedPartition of(String topic, Uuid topicId, FetchPartition asked) {
        return new RequestedPartition(
                topic,
                topicId,
                asked.partition(),
                asked.fetchOffset(),
                asked.partitionMaxBytes(),
                asked.currentLeaderEpoch(),
                asked.lastFetchedEpoch(),
                asked.logStartOffset(),
                asked.highWatermark());
    }

    boolean isOfTopicOf(RequestedPartition other) {
        return topicId.equals(other.topicId) && topic.equals(other.topic);
    }

    Key key() {
        return new Key(topic, topicId, index);
    }

    /** Identifies a partition by topic name or topic id. Within a session, always the same of the two is empty. */
    record Key(String topic, Uuid topicId, int index) {
        // Hot. The generated methods are slow until they are fully compiled.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key
                    && index == key.index
                    && topicId.equals(key.topicId)
                    && topic.equals(key.topic);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * topic.hashCode() + topicId.hashCode()) + index;
        }
    }
}
