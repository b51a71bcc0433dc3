package io.highwater.broker.coordinator.txn;

import io.highwater.coordination.txn.TransactionCoordination;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Asks a broker for the open transactions of some producer ids. It is a tagged field of DescribeTransactions. The
 * response has the same tag if it is complete, which that of Kafka never is.
 *
 * @param statePartitions of {@code __transaction_state}; the broker must coordinate them all
 * @param confirms whether it must prove that by a write to each
 */
public record OpenTransactionsQuery(Set<Integer> statePartitions, Set<Long> producerIds, boolean confirms) {
    /** Request: {@code confirms} (int8), a list of state partitions, then producer ids (int64). Response: empty. */
    private static final int TAG = 10_000;

    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    /** Whether the request is such a query. */
    public static boolean isIn(DescribeTransactionsRequestData request) {
        return field(request.unknownTaggedFields()).isPresent();
    }

    /**
     * The query that {@link #isIn} the request.
     *
     * @throws InvalidRequestException if it is malformed
     */
    public static OpenTransactionsQuery of(DescribeTransactionsRequestData request) {
        ByteBuffer bytes = ByteBuffer.wrap(
                field(request.unknownTaggedFields()).orElseThrow().data());
        long count = bytes.limit() < HEADER_BYTES ? -1 : bytes.getInt(1);
        long idBytes = bytes.limit() - HEADER_BYTES - count * Integer.BYTES;
        if (count < 0 || idBytes < 0 || idBytes % Long.BYTES != 0) {
            throw new InvalidRequestException("tagged field " + TAG + " is no query for open transactions");
        }
        bytes.position(HEADER_BYTES);
        Set<Integer> statePartitions = new HashSet<>();
        for (int i = 0; i < count; i++) {
            statePartitions.add(bytes.getInt());
        }
        Set<Long> producerIds = new HashSet<>();
        while (bytes.hasRemaining()) {
            producerIds.add(bytes.getLong());
        }
        return new OpenTransactionsQuery(statePartitions, producerIds, bytes.get(0) != 0);
    }

    /** A request that names no transactional id. */
    public DescribeTransactionsRequestData toRequest() {
        ByteBuffer bytes = ByteBuffer.allocate(
                        HEADER_BYTES + statePartitions.size() * Integer.BYTES + producerIds.size() * Long.BYTES)
                .put((byte) (confirms ? 1 : 0))
                .putInt(statePartitions.size());
        statePartitions.forEach(bytes::putInt);
        producerIds.forEach(bytes::putLong);
        DescribeTransactionsRequestData request = new DescribeTransactionsRequestData();
        request.unknownTaggedFields().add(new RawTaggedField(TAG, bytes.array()));
        return request;
    }

    /** The response of this broker. Never fails. */
    public CompletableFuture<DescribeTransactionsResponseData> answerBy(TransactionCoordination transactions) {
        return transactions.openOf(statePartitions, producerIds, confirms).handle((open, failure) -> {
            DescribeTransactionsResponseData response = new DescribeTransactionsResponseData();
            if (failure == null) {
                response.setTransactionStates(open).unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
            }
            return response;
        });
    }

    /** Whether the response to a query has all open transactions that were asked for. */
    public static boolean isComplete(DescribeTransactionsResponseData response) {
        return field(response.unknownTaggedFields()).isPresent();
    }

    private static Optional<RawTaggedField> field(List<RawTaggedField> all) {
        return all.stream().filter(field -> field.tag() == TAG).findFirst();
    }
}
