package io.highwater.tiering;

import io.highwater.tiering.metadata.PastCopies;
import io.highwater.tiering.store.ClusterHistory;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/** What the metadata topic tells about the store. */
record IndexedHistory(String clusterId, PastCopies copies) implements ClusterHistory {
    @Override
    public boolean hasCopied() throws IOException {
        return copies.exist();
    }

    @Override
    public List<RemoteLogSegmentMetadata> someStored() throws IOException {
        return copies.some();
    }
}
