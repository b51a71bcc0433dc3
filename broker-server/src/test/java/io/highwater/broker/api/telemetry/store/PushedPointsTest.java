package io.highwater.broker.api.telemetry.store;

import static io.highwater.broker.api.telemetry.OtlpPayloads.attributes;
import static io.highwater.broker.api.telemetry.OtlpPayloads.gauge;
import static io.highwater.broker.api.telemetry.OtlpPayloads.payload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PushedPointsTest {
    private static final Subscription ALL = new Subscription(List.of(Subscription.ALL_METRICS), 1000);

    @ParameterizedTest
    @CsvSource({
        "a field without a number, 00, 1",
        "a length beyond the end, 0affffffff07, 1",
        "a negative length, 0affffffff0f, 1",
        "a number without an end, 08ff, 1",
        "an unknown wire type, 0f, 1",
        "the end of no group, 0c, 1",
        "groups within groups, 0b, 1000000"
    })
    void aMalformedPayloadIsRefused(String what, String hex, int times) {
        ByteBuffer payload = ByteBuffer.wrap(HexFormat.of().parseHex(hex.repeat(times)));

        assertThatIOException().as(what).isThrownBy(() -> new PushedPoints(payload, ALL, 1));
    }

    @Test
    void eachKindOfBufferIsReadAndLeftAsItWas() throws IOException {
        byte[] bytes = payload(attributes("job", "a"), gauge("org.rate", 1.5), gauge("org.other", 2));
        for (ByteBuffer room : List.of(ByteBuffer.allocate(999), ByteBuffer.allocateDirect(999))) {
            room.position(7).put(bytes).flip().position(7);
            for (ByteBuffer payload : List.of(room, room.asReadOnlyBuffer())) {
                PushedPoints pushed = new PushedPoints(payload, ALL, 1);

                assertThat(pushed.points())
                        .extracting(PushedPoints.Point::value)
                        .containsExactly(1.5);
                assertThat(pushed.surplus()).isEqualTo(1);
                assertThat(payload).isEqualTo(ByteBuffer.wrap(bytes));
            }
        }
    }
}
