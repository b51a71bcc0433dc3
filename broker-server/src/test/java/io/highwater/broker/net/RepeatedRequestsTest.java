package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepeatedRequestsTest {
    private static final long START_NANOS = -5;
    private static final long TENTH_NANOS = 100_000_000;

    private final RepeatedRequests repeated = new RepeatedRequests(START_NANOS);

    @ParameterizedTest
    @CsvSource({"METADATA, 3", "FETCH, 3", "HEARTBEAT, 3", "LIST_OFFSETS, 30", "PRODUCE, 30", "OFFSET_COMMIT, 30"})
    void ofTenRequestsASecondOnlyThoseOfAnApplicationAllEndAWait(ApiKeys api, int ended) {
        assertThat(LongStream.range(0, 30).filter(n -> repeated.endsWait(api.id, START_NANOS + n * TENTH_NANOS)))
                .hasSize(ended);
    }

    @Test
    void oneKindDoesNotPauseAnother() {
        repeated.endsWait(ApiKeys.METADATA.id, START_NANOS);

        assertThat(repeated.endsWait(ApiKeys.FETCH.id, START_NANOS)).isTrue();
    }
}
