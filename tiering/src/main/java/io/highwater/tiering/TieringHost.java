package io.highwater.tiering;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/** What tiering needs of its broker. Any thread. */
public interface TieringHost {
    /** The replicas here whose topics are tiered. */
    List<TieredReplica> replicas();

    /** Whether the topic is deleted or no longer tiered, as far as this broker knows. */
    boolean isGivenUp(TopicIdPartition partition);

    /** The incarnation id with which a broker is registered; empty if it is not, or for this broker not yet as this process. */
    String processOf(int nodeId);

    /** Whether it is deleted. */
    boolean isDeleted(TopicIdPartition partition);

    /** Waits until this broker knows all that the controller knew when this was called. */
    void awaitClusterMetadata() throws IOException;

    /** Something has begun to fail, or works again. */
    void onEvent(TopicPartition partition, boolean failed, String text);
}
