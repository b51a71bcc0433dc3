package io.highwater.tiering.store;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/** What a broker that has never seen the store can learn about it from its cluster. */
public interface ClusterHistory {
    /** Where nobody can be asked. */
    ClusterHistory UNKNOWN = () -> false;

    /** Whether any broker has ever finished a copy. May wait for the network. */
    boolean hasCopied() throws IOException;

    /** A few segments that must be in the store; none if the metadata names none. May wait for the network. */
    default List<RemoteLogSegmentMetadata> someStored() throws IOException {
        return List.of();
    }

    /** Empty where nobody can be asked. */
    default String clusterId() {
        return "";
    }
}
