package io.highwater.broker.coordinator.txn;

import io.highwater.coordination.txn.TransactionCoordination;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/**
 * Asks a broker for the open transactions of some producer ids. It is a tagged field of DescribeTransactions. The
 * response has the same tag if it is complete, which that of Kafka or of an older release never is.
 *
 * @param statePartitions of {@code __transaction_state}; the broker must coordinate them all
 * @param confirms whether it must prove that by a write to each
 */
public record OpenTransactionsQuery(Set<Integer> statePartitions, Set<Long> producerIds, boolean confirms) {
    private static final int TAG = 10_000;
    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    /**
     * The query in a request; null if it has none.
     *
     * @throws InvalidRequestException if the field is malformed
     */
    public static @Nullable OpenTransactionsQuery in(DescribeTransactionsRequestData request) {
        for (RawTaggedField field : request.unknownTaggedFields()) {
            if (field.tag() == TAG) {
                return read(ByteBuffer.wrap(field.data()));
            }
        }
        return null;
    }

    private static OpenTransactionsQuery read(ByteBuffer bytes) {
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

    DescribeTransactionsRequestData toRequest() {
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

    static boolean isComplete(DescribeTransactionsResponseData response) {
        return response.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }
}
