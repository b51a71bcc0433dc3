package io.highwater.broker.verify;

import java.io.IOException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData;

/** One replica, as a consumer can read it. */
interface ReplicaSource {
    int brokerId();

    long logStartOffset() throws IOException;

    FetchResponseData.PartitionData fetch(long offset, IsolationLevel isolation) throws IOException;
}
