package io.highwater.broker.coordinator.txn;

import io.highwater.coordination.txn.Orphan;
import io.highwater.coordination.txn.TransactionCoordination;
import io.vertx.core.Future;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.TransactionResult;

/**
 * Asks a broker for the outcomes of orphans. It is a tagged field of DescribeTransactions. The response has the same
 * tag, with one byte for each orphan, or with none if the broker cannot tell yet. Kafka sends no tag.
 *
 * @param statePartitions of {@code __transaction_state}; the broker must coordinate them all
 * @param orphans at least one
 */
public record OutcomeQuery(Set<Integer> statePartitions, List<Orphan> orphans) {
    /**
     * Request: a list of state partitions; then for each transaction its topic (int16 length and text), partition
     * (int32), producer id (int64), epoch (int16) and the time of the previous marker (int64). Response: a byte for
     * each, 0 unknown, 1 committed, 2 aborted.
     */
    private static final int TAG = 10_001;

    private static final byte COMMITTED = 1;
    private static final byte ABORTED = 2;

    /** Whether the request is such a query. */
    public static boolean isIn(DescribeTransactionsRequestData request) {
        return field(request.unknownTaggedFields()).isPresent();
    }

    /**
     * The query that {@link #isIn} the request.
     *
     * @throws InvalidRequestException if it is malformed
     */
    public static OutcomeQuery of(DescribeTransactionsRequestData request) {
        byte[] field = field(request.unknownTaggedFields()).orElseThrow();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(field))) {
            OutcomeQuery query = new OutcomeQuery(new HashSet<>(), new ArrayList<>());
            for (int left = in.readInt(); left > 0; left--) {
                query.statePartitions.add(in.readInt());
            }
            while (in.available() > 0) {
                TopicPartition partition = new TopicPartition(in.readUTF(), in.readInt());
                query.orphans.add(new Orphan(partition, in.readLong(), in.readShort(), in.readLong()));
            }
            return query;
        } catch (IOException e) {
            throw new InvalidRequestException("tagged field " + TAG + " is no query for outcomes", e);
        }
    }

    /** A request that names no transactional id. */
    public DescribeTransactionsRequestData toRequest() {
        ByteArrayOutputStream field = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(field)) {
            out.writeInt(statePartitions.size());
            for (int partition : statePartitions) {
                out.writeInt(partition);
            }
            for (Orphan orphan : orphans) {
                out.writeUTF(orphan.partition().topic());
                out.writeInt(orphan.partition().partition());
                out.writeLong(orphan.producerId());
                out.writeShort(orphan.producerEpoch());
                out.writeLong(orphan.previousMarkerMs());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        DescribeTransactionsRequestData request = new DescribeTransactionsRequestData();
        request.unknownTaggedFields().add(new RawTaggedField(TAG, field.toByteArray()));
        return request;
    }

    /** The response of this broker, which searches one partition after the other. Never fails. */
    public CompletableFuture<DescribeTransactionsResponseData> answerBy(TransactionCoordination transactions) {
        Map<Orphan, TransactionResult> outcomes = new HashMap<>();
        CompletableFuture<Void> searched = CompletableFuture.completedFuture(null);
        for (int partition : statePartitions) {
            searched = searched.thenCompose(done -> transactions.outcomesOf(partition, orphans))
                    .thenAccept(outcomes::putAll);
        }
        return searched.handle((done, failure) -> {
            byte[] field = new byte[failure == null ? orphans.size() : 0];
            for (int i = 0; i < field.length; i++) {
                TransactionResult outcome = outcomes.get(orphans.get(i));
                if (outcome != null) {
                    field[i] = outcome == TransactionResult.COMMIT ? COMMITTED : ABORTED;
                }
            }
            DescribeTransactionsResponseData response = new DescribeTransactionsResponseData();
            response.unknownTaggedFields().add(new RawTaggedField(TAG, field));
            return response;
        });
    }

    /** The outcomes that a response has. Fails if its broker cannot tell yet. */
    public Future<Map<Orphan, TransactionResult>> outcomesIn(DescribeTransactionsResponseData response) {
        byte[] field = field(response.unknownTaggedFields()).orElse(new byte[orphans.size()]);
        if (field.length != orphans.size()) {
            return Future.failedFuture("a coordinator cannot tell the outcomes of transactions yet");
        }
        Map<Orphan, TransactionResult> outcomes = new HashMap<>();
        for (int i = 0; i < field.length; i++) {
            if (field[i] != 0) {
                outcomes.put(orphans.get(i), TransactionResult.forId(field[i] == COMMITTED));
            }
        }
        return Future.succeededFuture(outcomes);
    }

    private static Optional<byte[]> field(List<RawTaggedField> all) {
        return all.stream().filter(field -> field.tag() == TAG).findFirst().map(RawTaggedField::data);
    }
}
