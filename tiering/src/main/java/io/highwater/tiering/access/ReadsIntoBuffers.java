package io.highwater.tiering.access;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/** A store that can do without the stream of Kafka's interface, which costs copies. */
public interface ReadsIntoBuffers {
    /**
     * Fills the buffer from 0 to its limit with the segment's bytes from {@code position} on, or fails. Nothing writes
     * to it after this call, however it ends.
     */
    void read(RemoteLogSegmentMetadata segment, int position, ByteBuffer into) throws IOException;
}
