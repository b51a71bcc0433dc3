package io.highwater.wire.frame;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Type;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests are written by hand, because Kafka's classes would take minutes for some. */
class KeyedArraysTest {
    @ParameterizedTest
    @ValueSource(strings = {"%d", "t%d", "topic-%05d", "tenant-%d.orders"})
    void aHundredThousandOrdinaryNamesPass(String pattern) {
        for (int count : List.of(1_000, 10_000, 30_000, 100_000)) {
            assertThatCode(() -> check(topics(count, i -> String.format(Locale.US, pattern, i), 0)))
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void theAssignmentsOfTenThousandPartitionsPassButNotThoseOfFarMore() {
        assertThatCode(() -> check(topics(1, i -> "orders", 10_000))).doesNotThrowAnyException();

        assertThatThrownBy(() -> check(topics(1, i -> "orders", 50_000))).hasMessageContaining("million comparisons");
    }

    @Test
    void namesWithSimilarHashCodesPassButNotOnAnEventLoop() {
        ByteBuffer geohashes = topics(5_000, KeyedArraysTest::geohash, 0);
        RequestRoom onLoop = new RequestRoom() {
            @Override
            public long growTo(long costBytes) {
                return Long.MAX_VALUE;
            }

            @Override
            public void takesLong() {
                throw new LimitException("not here");
            }
        };

        assertThatCode(() -> check(geohashes)).doesNotThrowAnyException();
        assertThatThrownBy(() -> KeyedArrays.check(geohashes, onLoop, ApiKeys.CREATE_TOPICS, (short) 4))
                .hasMessage("not here");
    }

    @Test
    void aFewRepetitionsPassSoThatTheyGetTheirError() {
        assertThatCode(() -> check(topics(100, i -> "orders", 0))).doesNotThrowAnyException();
    }

    @Test
    void manyEqualNamesAreRefused() {
        assertIsRefused(topics(2_000, i -> "orders", 0));
    }

    @Test
    void manyNamesWithOneHashCodeAreRefused() {
        assertIsRefused(topics(
                2_048, i -> Integer.toBinaryString(2_048 + i).replace("0", "Aa").replace("1", "BB"), 0));
    }

    @Test
    void keysOfTheResponseCountToo() {
        var repeated = new DeleteGroupsRequestData().setGroupsNames(Collections.nCopies(2_000, "group"));
        var cost = new BoundedReadable(ByteBuffer.allocate(0), RequestRoom.ANY);

        assertThatThrownBy(() -> ResponseKeys.check(repeated, cost)).hasMessageContaining("2000 keys are equal");
    }

    @Test
    void metadataForTenThousandSuchNamesPassesButNotForSoManyThatItTakesHalfAMinute() {
        assertThatCode(() -> checkMetadata(10_000)).doesNotThrowAnyException();
        assertThatThrownBy(() -> checkMetadata(16_000)).hasMessageContaining("million comparisons");
    }

    private static void checkMetadata(int topics) {
        var request = new MetadataRequestData();
        for (int i = 0; i < topics; i++) {
            request.topics().add(new MetadataRequestData.MetadataRequestTopic().setName(geohash(i)));
        }
        ResponseKeys.check(request, new BoundedReadable(ByteBuffer.allocate(0), RequestRoom.ANY));
    }

    private static String geohash(int number) {
        String digits = "0123456789bcdefghjkmnpqrstuvwxyz";
        return "geo-" + digits.charAt(number >> 10) + digits.charAt((number >> 5) & 31) + digits.charAt(number & 31);
    }

    private static void assertIsRefused(ByteBuffer body) {
        assertThatThrownBy(() -> check(body)).isInstanceOf(LimitException.class).hasMessageContaining("keys are equal");
    }

    private static void check(ByteBuffer body) {
        KeyedArrays.check(body, RequestRoom.ANY, ApiKeys.CREATE_TOPICS, (short) 4);
    }

    private static ByteBuffer topics(int count, IntFunction<String> name, int assignments) {
        ByteBuffer body = ByteBuffer.allocate(5 << 20).putInt(count);
        for (int i = 0; i < count; i++) {
            Type.STRING.write(body, name.apply(i));
            body.putInt(-1).putShort((short) -1).putInt(assignments);
            for (int partition = 0; partition < assignments; partition++) {
                body.putInt(partition).putInt(1).putInt(1);
            }
            body.putInt(0);
        }
        return body.putInt(0).put((byte) 0).flip();
    }
}
