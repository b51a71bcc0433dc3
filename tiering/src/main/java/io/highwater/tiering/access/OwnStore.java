package io.highwater.tiering.access;

import java.io.IOException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/** What the built-in store can do beyond Kafka's interface. Calls wait for the store. Any thread. */
public interface OwnStore {
    /** Whether its calls end by themselves when they make no progress. */
    boolean endsHungCalls();

    /** False if the store works, and lacks the segment. */
    boolean has(RemoteLogSegmentMetadata segment) throws IOException;

    /** Deletes all objects of a partition, also those that no metadata name. Returns their number. */
    int purge(TopicIdPartition partition) throws IOException;
}
