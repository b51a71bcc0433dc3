package io.highwater.broker.boot;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * A sensible request of every API in every version, made from the protocol's own description: one element in each list,
 * one name for everything.
 */
public final class SampleRequests {
    /** Fields for which zero makes no sense. */
    private static final Map<String, Object> VALUES = Map.ofEntries(
            Map.entry("acks", (short) 1),
            Map.entry("count", 2),
            Map.entry("endpoint_type", (byte) 1),
            Map.entry("max_bytes", 1000),
            Map.entry("node_id", -1),
            Map.entry("num_partitions", 1),
            Map.entry("operation", AclOperation.READ.code()),
            Map.entry("pattern_type_filter", PatternType.ANY.code()),
            Map.entry("permission_type", AclPermissionType.ALLOW.code()),
            Map.entry("producer_epoch", (short) -1),
            Map.entry("producer_id", -1L),
            Map.entry("replica_id", -1),
            Map.entry("replication_factor", (short) 1),
            Map.entry("resource_pattern_type", PatternType.LITERAL.code()),
            Map.entry("resource_type", ConfigResource.Type.TOPIC.id()),
            Map.entry("resource_type_filter", ResourceType.TOPIC.code()),
            Map.entry("timeout_ms", 5_000),
            Map.entry("timestamp", -1L));

    /** Strings that may be null and are not; all others are. */
    private static final Set<String> NEVER_NULL = Set.of("group_id", "name", "protocol_name", "protocol_type", "value");

    private SampleRequests() {}

    /**
     * A request about topics, groups, users or whatever else the API is about; about the first of them if it takes one
     * only.
     *
     * @param names with the ids of topics, for versions that have no names
     */
    public static ApiMessage of(ApiKeys api, short version, Map<String, Uuid> names) {
        Struct struct = struct(api.messageType.requestSchemas()[version], List.copyOf(names.entrySet()));
        ByteBuffer buffer = ByteBuffer.allocate(struct.sizeOf());
        struct.writeTo(buffer);
        buffer.flip();
        ApiMessage request = api.messageType.newRequest();
        request.read(new ByteBufferAccessor(buffer), version);
        return request;
    }

    private static Struct struct(Schema schema, List<Map.Entry<String, Uuid>> names) {
        Struct struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            boolean goesByName = field.def.type == Type.UUID && schema.get("name") != null;
            struct.set(field, goesByName ? Uuid.ZERO_UUID : value(field.def.name, field.def.type, names));
        }
        return struct;
    }

    private static @Nullable Object value(String field, Type type, List<Map.Entry<String, Uuid>> names) {
        if (type.isArray()) {
            Type element = type.arrayElementType().orElseThrow();
            return names.stream()
                    .map(name -> value(field, element, List.of(name)))
                    .distinct()
                    .toArray();
        }
        if (type.isNullable() && !NEVER_NULL.contains(field) && !type.toString().endsWith("RECORDS")) {
            return null;
        }
        if (type instanceof Schema schema) {
            return struct(schema, names);
        }
        if (type instanceof TaggedFields) {
            return new TreeMap<Integer, Object>();
        }
        Map.Entry<String, Uuid> first = names.get(0);
        return VALUES.containsKey(field) ? VALUES.get(field) : usual(type, first.getKey(), first.getValue());
    }

    private static Object usual(Type type, String name, Uuid id) {
        return switch (type.toString()) {
            case "BOOLEAN" -> false;
            case "INT8" -> (byte) 0;
            case "INT16" -> (short) 0;
            case "INT32", "UINT16" -> 0;
            case "INT64", "UINT32" -> 0L;
            case "FLOAT64" -> 0.0;
            case "UUID" -> id;
            case "BYTES", "COMPACT_BYTES" -> ByteBuffer.allocate(1);
            case "STRING", "COMPACT_STRING", "NULLABLE_STRING", "COMPACT_NULLABLE_STRING" -> name;
            default -> MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
        };
    }
}
