package io.highwater.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.junit.jupiter.api.Test;

class RequestBatchTest {
    private final RequestBatch batch = new RequestBatch(marker(0));

    @Test
    void hasOneMarkerOfEachProducer() {
        assertThat(batch.add(marker(1))).isTrue();
        assertThat(batch.add(marker(0))).isFalse();

        assertThat(((WriteTxnMarkersRequestData) batch.body()).markers())
                .extracting(WritableTxnMarker::producerId)
                .containsExactly(0L, 1L);
    }

    @Test
    void itsSizeIsLimited() {
        for (int id = 1; id < RequestBatch.MAX_TRANSACTIONS; id++) {
            assertThat(batch.add(marker(id))).isTrue();
        }

        assertThat(batch.add(marker(RequestBatch.MAX_TRANSACTIONS))).isFalse();
    }

    private static WriteTxnMarkersRequestData marker(long producerId) {
        return new WriteTxnMarkersRequestData().setMarkers(List.of(new WritableTxnMarker().setProducerId(producerId)));
    }
}
