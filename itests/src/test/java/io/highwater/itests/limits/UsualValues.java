package io.highwater.itests.limits;

import static io.highwater.itests.limits.BusyNode.TOPIC;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Values with which a request gets past the first checks, by the names of their fields. Requests that read name the large
 * state of the {@link BusyNode}, and wait if they can. Fields that are not known here get zero, null or a short text.
 */
record UsualValues(Uuid topicId) {
    private static final Set<String> TOPICS = Set.of(
            "name", "topic", "topic_name", "topic_names", "subscribed_topic_names", "source_topics", "resource_name");
    private static final Set<String> GROUPS = Set.of("group_id", "group_ids", "groups", "groups_names");
    private static final Set<String> INDEXES = Set.of(
            "index", "partition", "partition_index", "partition_indexes", "partitions", "broker_ids", "replicas");

    /** A request without a long id in them is no longer valid, or no longer a first one. */
    private static final Set<String> NOT_FREE = Set.of(
            "cluster_id",
            "server_assignor",
            "subscribed_topic_regex",
            "group_instance_id",
            "protocol_type",
            "mechanism");

    /** They are not empty in an ordinary request. */
    private static final Set<String> NEEDED = Set.of(
            "topics",
            "topic_data",
            "partitions",
            "partition_data",
            "partition_indexes",
            "protocols",
            "configs",
            "subscribed_topic_names",
            "subtopologies",
            "source_topics",
            "groups",
            "resources",
            "transactions");

    private static final Map<String, Long> NUMBERS = Map.ofEntries(
            Map.entry("acks", -1L),
            Map.entry("max_wait_ms", 600_000L),
            Map.entry("min_bytes", (long) Integer.MAX_VALUE),
            Map.entry("max_bytes", 1L << 20),
            Map.entry("partition_max_bytes", 1L << 20),
            Map.entry("max_records", 500L),
            Map.entry("timeout_ms", 30_000L),
            Map.entry("session_timeout_ms", 6_000L),
            Map.entry("rebalance_timeout_ms", 6_000L),
            Map.entry("transaction_timeout_ms", 60_000L),
            Map.entry("retention_time_ms", -1L),
            Map.entry("response_partition_limit", (long) Integer.MAX_VALUE),
            Map.entry("replica_id", -1L),
            Map.entry("broker_id", 77L),
            Map.entry("voter_id", 77L),
            Map.entry("controller_id", 77L),
            Map.entry("generation_id", -1L),
            Map.entry("generation_id_or_member_epoch", -1L),
            Map.entry("current_leader_epoch", -1L),
            Map.entry("last_fetched_epoch", -1L),
            Map.entry("num_partitions", 1L),
            Map.entry("replication_factor", 1L),
            Map.entry("count", 1_000L),
            Map.entry("share_session_epoch", 1L),
            Map.entry("resource_type", 2L),
            Map.entry("resource_pattern_type", 3L),
            Map.entry("resource_type_filter", 1L),
            Map.entry("pattern_type_filter", 1L),
            Map.entry("operation", 3L),
            Map.entry("permission_type", 3L));

    Object of(ApiKeys api, Type type, String name) {
        long number = name.equals("member_epoch") && api == ApiKeys.OFFSET_FETCH ? -1 : NUMBERS.getOrDefault(name, 0L);
        String kind = type.toString();
        return switch (kind.substring(kind.lastIndexOf('_') + 1)) {
            case "BOOLEAN" -> name.startsWith("include_") || name.equals("validate_only");
            case "INT8" -> (Object) (byte) number;
            case "INT16" -> (Object) (short) number;
            case "UINT16", "INT32" -> (Object) (int) number;
            case "INT64" -> (Object) number;
            case "FLOAT64" -> (Object) 1e9;
            case "UUID" -> api == ApiKeys.DELETE_TOPICS ? Uuid.ZERO_UUID : topicId;
            case "BYTES" -> ByteBuffer.allocate(4);
            case "RECORDS" -> MemoryRecords.EMPTY;
            case "STRING" -> text(api, name, type.isNullable());
            default -> throw new IllegalArgumentException("no value for " + name + " of type " + kind);
        };
    }

    private static String text(ApiKeys api, String name, boolean isNullable) {
        boolean reads = api.name.contains("Describe") || api.name.contains("Fetch") || api == ApiKeys.SHARE_ACKNOWLEDGE;
        if (TOPICS.contains(name)) {
            return api == ApiKeys.DELETE_TOPICS || api == ApiKeys.CREATE_TOPICS ? "new" : TOPIC;
        } else if (GROUPS.contains(name)) {
            return reads ? BusyNode.groupFor(api) : api.name;
        } else if (name.equals("transactional_ids")) {
            return BusyNode.TRANSACTION;
        } else if (name.equals("member_id") && api != ApiKeys.OFFSET_FETCH) {
            return api == ApiKeys.JOIN_GROUP || api.name.endsWith("Commit") ? "" : "member";
        } else if (name.equals("principal")) {
            return "User:someone";
        } else if (name.equals("host")) {
            return "*";
        }
        return isNullable && !name.equals("process_id") ? null : "some";
    }

    boolean hasElement(String array) {
        return NEEDED.contains(array);
    }

    boolean isFree(ApiKeys api, String name) {
        // A share session refuses a long member id before it looks at anything else.
        boolean isOfShareSession =
                name.equals("member_id") && (api == ApiKeys.SHARE_FETCH || api == ApiKeys.SHARE_ACKNOWLEDGE);
        return !isOfShareSession && !TOPICS.contains(name) && !NOT_FREE.contains(name);
    }

    boolean isIndex(String name) {
        return INDEXES.contains(name);
    }
}
