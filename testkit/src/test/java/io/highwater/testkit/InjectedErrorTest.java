package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.api.ListenerRole;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each version of each API gets a request with one element in every list. */
@HighwaterCluster(topics = {"orders", "other"})
class InjectedErrorTest {
    /** Their innermost error field is for things that the request does not name, or that fail together. */
    private static final Set<ApiKeys> FAIL_FURTHER_OUT = EnumSet.of(
            ApiKeys.DELETE_ACLS,
            ApiKeys.DESCRIBE_LOG_DIRS,
            ApiKeys.DESCRIBE_QUORUM,
            ApiKeys.UPDATE_FEATURES,
            ApiKeys.METADATA,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS);

    @Test
    void theErrorOfAPartIsInTheInnermostFieldAndNoErrorIsLost(HighwaterTestCluster cluster) {
        List<String> wrong = new ArrayList<>();
        for (ApiKeys api : ApiSupport.known(ListenerRole.BROKER)) {
            Errors ofPart = switch (api) {
                case LEAVE_GROUP -> Errors.UNKNOWN_MEMBER_ID;
                case DESCRIBE_USER_SCRAM_CREDENTIALS -> Errors.RESOURCE_NOT_FOUND;
                default -> Errors.TOPIC_AUTHORIZATION_FAILED;
            };
            for (int version = api.oldestVersion(); version <= api.latestVersion(false); version++) {
                if (api == ApiKeys.DESCRIBE_LOG_DIRS && version < 3) {
                    continue; // a broker refuses with an empty list
                }
                int innermost = innermost(api.messageType.responseSchemas()[version]);
                for (Errors error : List.of(ofPart, Errors.CLUSTER_AUTHORIZATION_FAILED)) {
                    try {
                        Set<Integer> depths = depthsOf(error, cluster, api, (short) version);
                        boolean isOfPart = error == ofPart && !FAIL_FURTHER_OUT.contains(api);
                        if (isOfPart ? !depths.equals(Set.of(innermost)) : depths.isEmpty()) {
                            wrong.add(api + " v" + version + " has " + error + " at the depths " + depths);
                        }
                    } catch (IOException e) {
                        wrong.add(api + " v" + version + " has no response: " + e);
                    }
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "FETCH, FETCH_SESSION_ID_NOT_FOUND, 0",
        "METADATA, REBOOTSTRAP_REQUIRED, 0",
        "METADATA, LEADER_NOT_AVAILABLE, 1",
        "SHARE_FETCH, SHARE_SESSION_NOT_FOUND, 0",
        "OFFSET_FETCH, NOT_COORDINATOR, 1",
        "LEAVE_GROUP, NOT_COORDINATOR, 0"
    })
    void otherErrorsAreFurtherOut(ApiKeys api, Errors error, int depth, HighwaterTestCluster cluster)
            throws IOException {
        assertThat(depthsOf(error, cluster, api, api.latestVersion(false)))
                .first()
                .isEqualTo(depth);
    }

    @ParameterizedTest
    @ValueSource(strings = {"FETCH", "METADATA"})
    void aRunningConsumerGetsTheErrorOfItsTopicAndGoesOnAfterwards(String api, HighwaterTestCluster cluster) {
        cluster.clear();
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                10,
                "metadata.max.age.ms",
                100);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("orders", 0), new TopicPartition("other", 0)));
            TestClients.write(cluster, "other", "a");
            assertThat(consumer.poll(Await.TIMEOUT)).hasSize(1);

            Fault fault = cluster.requests(api).onTopic("orders").first(1).fail("TOPIC_AUTHORIZATION_FAILED");

            assertThatThrownBy(() -> consumer.poll(Await.TIMEOUT))
                    .isInstanceOf(TopicAuthorizationException.class)
                    .hasMessageContaining("[orders]");
            fault.close();
            TestClients.write(cluster, "orders", "b");
            assertThat(consumer.poll(Await.TIMEOUT)).hasSize(1);
        }
    }

    private static Set<Integer> depthsOf(Errors error, HighwaterTestCluster cluster, ApiKeys api, short version)
            throws IOException {
        Schema schema = api.messageType.requestSchemas()[version];
        ByteBuffer bytes = ByteBuffer.allocate(4096);
        schema.write(bytes, filled(schema));
        ApiMessage request = api.messageType.newRequest();
        request.read(new ByteBufferAccessor(bytes.flip()), version);
        Fault fault = cluster.requests(api.name()).fromClient("sweep").fail(error.name());
        try (var socket = new BrokerSocket(cluster.broker(1), "sweep")) {
            ByteBuffer response = MessageUtil.toByteBufferAccessor(
                            socket.ask(request, version).data(), version)
                    .buffer();
            Set<Integer> depths = new TreeSet<>();
            collect(api.messageType.responseSchemas()[version].read(response), error, 0, depths);
            return depths;
        } finally {
            fault.close();
        }
    }

    private static Object filled(Type type) {
        if (type instanceof Schema schema) {
            Struct struct = new Struct(schema);
            for (BoundField field : schema.fields()) {
                struct.set(field, field.def.name.startsWith("forgotten") ? new Object[0] : filled(field.def.type));
            }
            return struct;
        }
        if (type.isArray()) {
            return new Object[] {filled(type.arrayElementType().orElseThrow())};
        }
        if (type instanceof TaggedFields) {
            return new TreeMap<>();
        }
        return switch (type.toString().replaceAll("COMPACT_|NULLABLE_", "")) {
            case "BOOLEAN" -> false;
            case "INT8" -> (byte) 1;
            case "INT16" -> (short) 1;
            case "INT32", "UINT16" -> 1;
            case "INT64" -> 1L;
            case "FLOAT64" -> 1.0;
            case "UUID" -> new Uuid(7, 7);
            case "STRING" -> "orders";
            case "BYTES" -> ByteBuffer.allocate(1);
            case "RECORDS" -> MemoryRecords.EMPTY;
            default -> throw new AssertionError("no value for " + type);
        };
    }

    /** The depth of the innermost error field; negative if there is none. */
    private static int innermost(Schema schema) {
        int depth = Integer.MIN_VALUE;
        for (BoundField field : schema.fields()) {
            if (field.def.name.endsWith("error_code")) {
                depth = Math.max(depth, 0);
            } else if (field.def.type.arrayElementType().orElse(null) instanceof Schema inner) {
                depth = Math.max(depth, innermost(inner) + 1);
            }
        }
        return depth;
    }

    private static void collect(Object value, Errors error, int depth, Set<Integer> depths) {
        if (value instanceof Object[] list) {
            Arrays.stream(list).forEach(element -> collect(element, error, depth + 1, depths));
        } else if (value instanceof Struct struct) {
            for (BoundField field : struct.schema().fields()) {
                if (field.def.name.endsWith("error_code") && struct.get(field).equals(error.code())) {
                    depths.add(depth);
                }
                collect(struct.get(field), error, depth, depths);
            }
        }
    }
}
