package io.highwater.cli.verify;

import java.io.IOException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData;

/** One replica, as a consumer can read it. */
interface ReplicaSource {
    int brokerId();

    long logStartOffset() throws IOException;

    /** The records before it are only in the remote store, and are not compared. */
    default long localStartOffset() throws IOException {
        return 0;
    }

    FetchResponseData.PartitionData fetch(long offset, IsolationLevel isolation) throws IOException;
}
