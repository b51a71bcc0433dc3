package io.highwater.broker.peer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Combines requests about different transactions into one. The response has an entry for each transactional id or
 * producer id, so each of them occurs once in a batch.
 */
final class RequestBatch {
    /** The max number of transactions in one request. */
    static final int MAX_TRANSACTIONS = 500;

    private final ApiMessage body;
    private final Set<Object> transactions;

    RequestBatch(ApiMessage first) {
        this.body = first instanceof WriteTxnMarkersRequestData markers
                ? new WriteTxnMarkersRequestData().setMarkers(new ArrayList<>(markers.markers())) // with their tags
                : (ApiMessage) first.duplicate();
        body.unknownTaggedFields().addAll(first.unknownTaggedFields()); // a duplicate lacks them
        this.transactions = new HashSet<>(transactionsOf(first));
    }

    /** Adds the request; false if it has to be sent later. */
    boolean add(ApiMessage next) {
        List<?> added = transactionsOf(next);
        if (added.isEmpty()
                || transactions.size() + added.size() > MAX_TRANSACTIONS
                || !Collections.disjoint(transactions, added)) {
            return false;
        }
        if (body instanceof WriteTxnMarkersRequestData all && next instanceof WriteTxnMarkersRequestData more) {
            all.markers().addAll(more.markers());
        } else if (body instanceof AddPartitionsToTxnRequestData all
                && next instanceof AddPartitionsToTxnRequestData more) {
            more.transactions().forEach(transaction -> all.transactions().add(transaction.duplicate()));
        } else {
            return false;
        }
        transactions.addAll(added);
        return true;
    }

    ApiMessage body() {
        return body;
    }

    private static List<?> transactionsOf(ApiMessage request) {
        if (request instanceof WriteTxnMarkersRequestData markers) {
            return markers.markers().stream().map(WritableTxnMarker::producerId).toList();
        }
        if (request instanceof AddPartitionsToTxnRequestData additions) {
            return additions.transactions().stream()
                    .map(AddPartitionsToTxnTransaction::transactionalId)
                    .toList();
        }
        return List.of();
    }
}
