package io.highwater.cli.verify;

import io.highwater.cli.client.BrokerConnections;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** A leader or follower on a broker of Highwater or Kafka. */
record RemoteReplica(
        BrokerConnections connections, Node broker, TopicIdPartition name, boolean isTiered, VerifyProgress progress)
        implements ReplicaSource {
    private static final int FETCH_BYTES = 1 << 20;
    private static final int MAX_THROTTLED = 100;

    @Override
    public int brokerId() {
        return broker.id();
    }

    @Override
    public long logStartOffset() throws IOException {
        return offsetFor(ListOffsetsRequest.EARLIEST_TIMESTAMP);
    }

    @Override
    public long localStartOffset() throws IOException {
        return isTiered ? offsetFor(ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) : 0;
    }

    private long offsetFor(long timestamp) throws IOException {
        var wanted =
                new ListOffsetsPartition().setPartitionIndex(name.partition()).setTimestamp(timestamp);
        var request = ListOffsetsRequest.Builder.forReplica(
                        ApiKeys.LIST_OFFSETS.latestVersion(), ListOffsetsRequest.DEBUGGING_REPLICA_ID)
                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(Map.of(name.topicPartition(), wanted)));
        var response = (ListOffsetsResponseData) connections.send(broker, request);
        var found = response.topics().get(0).partitions().get(0);
        check(found.errorCode());
        return found.offset();
    }

    @Override
    public FetchResponseData.PartitionData fetch(long offset, IsolationLevel isolation) throws IOException {
        var wanted = new FetchRequest.PartitionData(name.topicId(), offset, -1, FETCH_BYTES, Optional.empty());
        var request = FetchRequest.Builder.forConsumer(
                        ApiKeys.FETCH.latestVersion(), 0, 0, Map.of(name.topicPartition(), wanted))
                .isolationLevel(isolation);
        for (int i = 0; i < MAX_THROTTLED; i++) {
            var response = (FetchResponseData) connections.send(broker, request);
            check(response.errorCode());
            if (!response.responses().isEmpty()) {
                var data = response.responses().get(0).partitions().get(0);
                progress.onRead(FetchResponse.recordsSize(data));
                return data;
            }
        }
        throw new IOException("a quota of broker " + broker.id() + " allows no fetch");
    }

    private void check(short errorCode) throws IOException {
        if (errorCode != Errors.NONE.code()) {
            throw new IOException("broker " + broker.id() + " answers " + Errors.forCode(errorCode));
        }
    }
}
