package io.highwater.broker.api.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.Requests;
import io.highwater.broker.api.groups.OneStatePartition;
import io.highwater.broker.coordinator.txn.MarkerWriter;
import io.highwater.broker.replicas.TestNode;
import io.highwater.coordination.group.GroupCoordination;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteTxnMarkersHandlerTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    Path directory;

    @Test
    void markersOfNoProducerAreRefusedAndTheOthersWritten() throws Exception {
        try (TestNode node = new TestNode(directory)) {
            node.create("orders", 1);
            node.clock.advance(System.currentTimeMillis() - node.clock.wallMs()); // markers have the real time
            GroupCoordination groups = new GroupCoordination(1, Map.of(), new OneStatePartition());
            WriteTxnMarkersHandler handler =
                    new WriteTxnMarkersHandler(new MarkerWriter(node.partitions, groups, 1_000));
            var body = new WriteTxnMarkersRequest.Builder(List.of(marker(-1, 0), marker(7, -1), marker(8, 0)))
                    .build()
                    .data();

            var answer = (WriteTxnMarkersResponseData)
                    handler.handle(Requests.request(ApiKeys.WRITE_TXN_MARKERS, 2, body), body)
                            .await();

            assertThat(new WriteTxnMarkersResponse(answer).errorsByProducerId())
                    .containsOnly(
                            Map.entry(-1L, Map.of(ORDERS, Errors.INVALID_REQUEST)),
                            Map.entry(7L, Map.of(ORDERS, Errors.INVALID_REQUEST)),
                            Map.entry(8L, Map.of(ORDERS, Errors.NONE)));
            groups.close();
        }
    }

    private static TxnMarkerEntry marker(long producerId, int epoch) {
        return new TxnMarkerEntry(producerId, (short) epoch, 0, TransactionResult.ABORT, List.of(ORDERS), (short) 2);
    }
}
