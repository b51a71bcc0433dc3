package io.highwater.broker.replicas.tier;

import io.highwater.broker.peer.PeerRequests;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Requests to other brokers for threads that may wait. {@link PeerRequests} limits the time. */
record Calls(PeerRequests requests) {
    <T extends ApiMessage> T ask(int brokerId, ApiKeys api, ApiMessage request, Class<T> type) throws IOException {
        return type.cast(await(requests.send(brokerId, api, request).toCompletionStage()));
    }

    /** ListOffsets for one partition. */
    long offsetFor(int brokerId, int replicaId, TopicPartition partition, int leaderEpoch, long timestamp)
            throws IOException {
        ListOffsetsRequestData request = new ListOffsetsRequestData().setReplicaId(replicaId);
        request.topics()
                .add(new ListOffsetsTopic()
                        .setName(partition.topic())
                        .setPartitions(List.of(new ListOffsetsPartition()
                                .setPartitionIndex(partition.partition())
                                .setCurrentLeaderEpoch(leaderEpoch)
                                .setTimestamp(timestamp))));
        ListOffsetsPartitionResponse only = ask(brokerId, ApiKeys.LIST_OFFSETS, request, ListOffsetsResponseData.class)
                .topics()
                .get(0)
                .partitions()
                .get(0);
        check(brokerId, partition, only.errorCode());
        return only.offset();
    }

    static void check(int brokerId, TopicPartition partition, short errorCode) throws IOException {
        if (errorCode != Errors.NONE.code()) {
            throw new IOException("broker " + brokerId + " answers " + Errors.forCode(errorCode) + " for " + partition);
        }
    }

    static <T> T await(CompletionStage<T> stage) throws IOException {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IOException(Objects.requireNonNullElse(cause.getMessage(), cause.toString()), e);
        }
    }
}
