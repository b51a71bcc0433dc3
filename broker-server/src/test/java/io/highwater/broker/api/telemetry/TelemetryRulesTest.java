package io.highwater.broker.api.telemetry;

import static io.highwater.broker.api.telemetry.OtlpPayloads.gauge;
import static io.highwater.broker.api.telemetry.OtlpPayloads.payload;
import static io.highwater.broker.api.telemetry.TelemetryRoom.MAX_BYTES;
import static io.highwater.broker.api.telemetry.TelemetryRoom.pushOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What clients are asked for, and which errors they get. Ids and errors are those that Kafka 4.4.0 gives. */
class TelemetryRulesTest {
    private static final String INSTANCES = "kafka_server_client_metrics_instance_count";
    private static final Map<String, String> EVERYTHING = Map.of("metrics", "*", "interval.ms", "1000");
    private static final byte[] VALID = payload(gauge("a", 1));

    private final TelemetryRoom room = new TelemetryRoom();
    private final TelemetryRoom.Connection client = room.connect("shop-1");

    @AfterEach
    void close() {
        room.close();
    }

    @ParameterizedTest
    @CsvSource({
        "apache-kafka-java, true",
        "'', true",
        "librdkafka, false",
        "confluent-kafka-dotnet, false",
        "own, false"
    })
    void withoutASubscriptionOrAPluginOnlyJavaIsOfferedTelemetry(String software, boolean always) {
        assertThat(offeredApis(software)).isEqualTo(always ? 2 : 0);
        room.subscribe("all", EVERYTHING);
        assertThat(offeredApis(software)).isEqualTo(2);
        room.subscribe("all", Map.of());
        assertThat(offeredApis(software)).isEqualTo(always ? 2 : 0);
        room.exporters.add(push -> {});
        assertThat(offeredApis(software)).isEqualTo(2);
    }

    /** Without ApiVersions itself. */
    private int offeredApis(String software) {
        var response = client.send(new ApiVersionsRequestData().setClientSoftwareName(software));
        return ((ApiVersionsResponseData) response.result()).apiKeys().size() - 1;
    }

    @Test
    void withoutSubscriptionsAClientGetsAnIdAtOnceAndIsAskedForNothing() {
        assertThat(client.send(new GetTelemetrySubscriptionsRequestData()).isComplete())
                .isTrue();

        var response = client.get();

        assertThat(response.clientInstanceId()).isNotEqualTo(Uuid.ZERO_UUID);
        assertThat(response.requestedMetrics()).isEmpty();
        assertThat(response.pushIntervalMs()).isEqualTo(300_000);
        assertThat(response.acceptedCompressionTypes()).containsExactly((byte) 4, (byte) 3, (byte) 1, (byte) 2);
        assertThat(response.deltaTemporality()).isTrue();
    }

    @Test
    void aClientGetsThePrefixesOfAllMatchingSubscriptionsAndTheShortestInterval() {
        room.subscribe("one", Map.of("metrics", "b., a.", "interval.ms", "3600000"));
        room.subscribe("two", Map.of("metrics", "a.,c.", "interval.ms", "5000", "match", "client_id=(?!x)shop-\\d"));
        room.subscribe("part", Map.of("metrics", "d.", "interval.ms", "100", "match", "client_id=shop"));
        room.subscribe("both", Map.of("metrics", "*", "match", "client_id=x.*,client_source_address=127.*"));
        room.subscribe("invalid", Map.of("metrics", "e.", "match", "client_id=("));

        var response = client.get(new Uuid(1, 2));

        assertThat(response.requestedMetrics()).containsExactlyInAnyOrder("a.", "b.", "c.");
        assertThat(response.pushIntervalMs()).isEqualTo(5_000);
        assertThat(response.subscriptionId()).isEqualTo(330_058_956);
        assertThat(room.connect("x").get().requestedMetrics()).containsExactly("*");
        assertThat(room.connect("other").get().pushIntervalMs()).isEqualTo(300_000);
    }

    @Test
    void instancesOfFormerSubscriptionsAreForgottenWithThem() {
        for (int i = 0; i < 5; i++) {
            room.subscribe("changing", Map.of("metrics", "prefix" + i));
            var unused = client.get();
        }

        assertThat(room.value(INSTANCES)).isOne();
    }

    @Test
    void aClientIdThatMakesAPatternBacktrackIsLeftOutOfThatSubscription() {
        room.subscribe("costly", Map.of("metrics", "a.", "match", "client_id=(.*a){20}"));
        room.subscribe("deep", Map.of("metrics", "b.", "match", "client_id=(a|aa)*"));
        room.subscribe("plain", Map.of("metrics", "c.", "match", "client_id=a.*"));

        assertThat(room.connect("a".repeat(30_000) + "!").get().requestedMetrics())
                .containsExactly("c.");
        assertThat(room.lost("costly_pattern")).isEqualTo(2);
    }

    @Test
    void aClientMayAskAndPushOnceInAnIntervalAndALastTime() {
        room.subscribe("all", EVERYTHING);
        var subscription = client.get();
        Uuid id = subscription.clientInstanceId();

        assertThat(client.get(id).errorCode()).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED.code());
        assertThat(client.push(pushOf(subscription, VALID))).isEqualTo(Errors.NONE);
        room.nowMs.addAndGet(999);
        assertThat(client.push(pushOf(subscription, VALID))).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
        room.nowMs.addAndGet(1);
        assertThat(client.push(pushOf(subscription, new byte[0]))).isEqualTo(Errors.NONE);
        assertThat(client.get(id).errorCode()).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED.code());
        assertThat(client.push(pushOf(subscription, VALID).setTerminating(true)))
                .isEqualTo(Errors.NONE);
        room.nowMs.addAndGet(1_000);
        assertThat(client.push(pushOf(subscription, VALID))).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void afterAChangeAPushIsRefusedAndTheClientMayAskAtOnce() {
        room.subscribe("all", EVERYTHING);
        var subscription = client.get();

        room.subscribe("all", Map.of());

        assertThat(client.push(pushOf(subscription, VALID))).isEqualTo(Errors.UNKNOWN_SUBSCRIPTION_ID);
        var next = client.get(subscription.clientInstanceId());
        assertThat(next.errorCode()).isZero();
        assertThat(next.requestedMetrics()).isEmpty();
    }

    @Test
    void invalidPushesGetKafkasErrors() {
        room.subscribe("all", EVERYTHING);
        byte[] tooLarge = new byte[MAX_BYTES + 1];

        assertThat(client.push(pushOf(client.get(), VALID).setClientInstanceId(Uuid.ZERO_UUID)))
                .isEqualTo(Errors.INVALID_REQUEST);
        assertThat(client.push(pushOf(client.get(), VALID).setClientInstanceId(Uuid.ONE_UUID)))
                .isEqualTo(Errors.INVALID_REQUEST);
        assertThat(client.push(pushOf(client.get(), tooLarge).setClientInstanceId(new Uuid(5, 6))))
                .isEqualTo(Errors.UNKNOWN_SUBSCRIPTION_ID);
        assertThat(client.push(pushOf(client.get(), tooLarge).setCompressionType((byte) 5)))
                .isEqualTo(Errors.UNSUPPORTED_COMPRESSION_TYPE);
        assertThat(client.push(tooLarge)).isEqualTo(Errors.TELEMETRY_TOO_LARGE);
        assertThat(client.push(Arrays.copyOf(VALID, VALID.length - 1))).isEqualTo(Errors.INVALID_RECORD);
        assertThat(room.lost("invalid_payload")).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aPayloadMustInflateWithinTheLimit(CompressionType codec) throws IOException {
        room.subscribe("all", EVERYTHING);
        // For snappy, a block of 2 GiB.
        byte[] garbage = {-1, -1, -1, -1, 7, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12};

        assertThat(push(codec, compressed(codec, VALID))).isEqualTo(Errors.NONE);
        assertThat(push(codec, compressed(codec, payload(gauge("a".repeat(MAX_BYTES), 1)))))
                .isEqualTo(Errors.TELEMETRY_TOO_LARGE);
        assertThat(push(codec, garbage)).isEqualTo(Errors.INVALID_RECORD);
        assertThat(room.scraped("kafka_client_a{")).hasSize(1);
    }

    @Test
    void aDamagedPayloadIsReadOrRefused() {
        room.subscribe("all", EVERYTHING);
        byte[] valid = payload(OtlpPayloads.attributes("k", "v"), gauge("a", 1, "b", "c"));
        Random random = new Random(1);

        for (int i = 0; i < 500; i++) {
            byte[] damaged = valid.clone();
            damaged[random.nextInt(valid.length)] = (byte) random.nextInt();
            assertThat(client.push(damaged)).isIn(Errors.NONE, Errors.INVALID_RECORD);
        }
    }

    @Test
    void instancesAreLimitedAndAForgottenOneCanStillPush() {
        var first = client.get();
        TelemetryRoom.Connection flood = room.connect("flood");

        for (int i = 0; i < 17_000; i++) {
            flood.get(new Uuid(7, i));
        }

        assertThat(room.value(INSTANCES)).isEqualTo(16_384);
        assertThat(client.push(pushOf(first, VALID))).isEqualTo(Errors.NONE);
    }

    @Test
    void anInstanceEndsWithItsConnectionOrAfterThreeIntervals() {
        client.get();
        room.connect("silent").get();

        client.close();
        assertThat(room.value(INSTANCES)).isOne();
        room.nowMs.addAndGet(900_000);
        assertThat(room.value(INSTANCES)).isZero();
    }

    @Test
    void aFailingExporterIsReportedAndOthersStillGetThePush() {
        AtomicInteger exported = new AtomicInteger();
        room.exporters.add(push -> {
            throw new NoClassDefFoundError("a/B");
        });
        room.exporters.add(push -> exported.incrementAndGet());

        assertThat(client.push(VALID)).isEqualTo(Errors.INVALID_RECORD);
        assertThat(exported).hasValue(1);
        assertThat(room.lost("exporter_failed")).isOne();
    }

    @Test
    void aStuckExporterDelaysOnePushUntilItsTimerAndNoOther() {
        room.subscribe("all", EVERYTHING);
        CompletableFuture<Void> stuck = new CompletableFuture<Void>().orTimeout(2, TimeUnit.MINUTES);
        room.exporters.add(push -> stuck.join());
        try {
            var first = client.send(pushOf(client.get(), VALID));
            Awaitility.await().atMost(1, TimeUnit.MINUTES).until(() -> room.timers.size() == 1);
            TelemetryRoom.Connection other = room.connect("other");

            for (int i = 0; i < 1_030; i++) {
                assertThat(other.push(VALID)).isEqualTo(Errors.NONE);
            }
            assertThat(first.isComplete()).isFalse();
            room.timers.get(0).run();

            assertThat(TelemetryRoom.errorOf(first)).isEqualTo(Errors.NONE);
            assertThat(room.lost("exporter_behind")).isEqualTo(1_031 - 1_024);
            assertThat(room.value("highwater_telemetry_series")).isEqualTo(1_031);
        } finally {
            stuck.complete(null);
        }
    }

    private Errors push(CompressionType codec, byte[] sent) {
        return client.push(pushOf(client.get(), sent).setCompressionType(codec.id));
    }

    private static byte[] compressed(CompressionType codec, byte[] payload) throws IOException {
        ByteBufferOutputStream buffer = new ByteBufferOutputStream(ByteBuffer.allocate(512));
        try (OutputStream out = Compression.of(codec).build().wrapForOutput(buffer, RecordBatch.MAGIC_VALUE_V2)) {
            out.write(payload);
        }
        return Arrays.copyOf(buffer.buffer().array(), buffer.position());
    }
}
