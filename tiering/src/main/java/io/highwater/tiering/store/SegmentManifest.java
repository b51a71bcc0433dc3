package io.highwater.tiering.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/**
 * The object {@code .rsm-manifest}: the size of a segment, and where each index lies in the object {@code .indexes}.
 * The JSON is that of Aiven's plug-in.
 */
record SegmentManifest(int logSizeBytes, Map<IndexType, Extent> indexes) {
    /** Room for the longest lists of leader epochs and compressed chunks. */
    static final int MAX_SIZE_BYTES = 16 << 20;

    /** Aiven's plug-in reads and caches a segment in pieces of this size. The bytes are the same for any size. */
    private static final int CHUNK_BYTES = 4 << 20;

    private static final ObjectMapper JSON = new ObjectMapper();

    record Extent(int position, int size) {}

    /** @throws IOException if the manifest is damaged, or describes objects that are not plain bytes */
    static SegmentManifest parse(byte[] bytes, String location) throws IOException {
        JsonNode json;
        try {
            json = JSON.readTree(bytes);
        } catch (JsonProcessingException e) {
            throw new IOException(location + " is damaged: " + e.getOriginalMessage(), e);
        }
        if (!json.path("version").asText().equals("1")) {
            throw new IOException(location + " is no manifest of version 1");
        }
        boolean encrypted = json.hasNonNull("encryption");
        if (encrypted || json.path("compression").asBoolean()) {
            throw new IOException(location + " says that the segment is " + (encrypted ? "encrypted" : "compressed")
                    + ". The built-in store reads only plain segments: use the plug-in that wrote this one");
        }
        Map<IndexType, Extent> indexes = new EnumMap<>(IndexType.class);
        for (IndexType type : IndexType.values()) {
            JsonNode index = json.path("segmentIndexes").path(nameOf(type));
            if (type != IndexType.TRANSACTION || index.isObject()) {
                indexes.put(type, new Extent(number(index, "position", location), number(index, "size", location)));
            }
        }
        return new SegmentManifest(number(json.path("chunkIndex"), "originalFileSize", location), indexes);
    }

    /**
     * The segment that a manifest of this partition describes, as its copy was announced.
     *
     * @throws IOException as {@link #parse}
     */
    static RemoteLogSegmentMetadata segmentIn(byte[] bytes, TopicIdPartition partition, String location)
            throws IOException {
        SegmentManifest manifest = parse(bytes, location);
        JsonNode json = JSON.readTree(bytes).path("remoteLogSegmentMetadata");
        try {
            Map<Integer, Long> epochs = new TreeMap<>();
            JsonNode starts = json.path("segmentLeaderEpochs");
            starts.properties()
                    .forEach(epoch -> epochs.put(Integer.parseInt(epoch.getKey()), whole(starts, epoch.getKey())));
            return new RemoteLogSegmentMetadata(
                    new RemoteLogSegmentId(
                            partition,
                            Uuid.fromString(
                                    json.path("remoteLogSegmentId").path("id").asText())),
                    whole(json, "startOffset"),
                    whole(json, "endOffset"),
                    whole(json, "maxTimestampMs"),
                    (int) whole(json, "brokerId"),
                    whole(json, "eventTimestampMs"),
                    manifest.logSizeBytes,
                    epochs,
                    !manifest.indexes.containsKey(IndexType.TRANSACTION));
        } catch (IllegalArgumentException e) {
            throw new IOException(location + " is damaged: " + e.getMessage(), e);
        }
    }

    private static long whole(JsonNode parent, String name) {
        JsonNode value = parent.path(name);
        if (!value.isIntegralNumber() || !value.canConvertToLong()) {
            throw new IllegalArgumentException("a field '" + name + "' is missing or invalid");
        }
        return value.longValue();
    }

    byte[] toJson(RemoteLogSegmentMetadata segment) throws IOException {
        ObjectNode json = JSON.createObjectNode().put("version", "1");
        json.putObject("chunkIndex")
                .put("type", "fixed")
                .put("originalChunkSize", CHUNK_BYTES)
                .put("originalFileSize", logSizeBytes)
                .put("transformedChunkSize", CHUNK_BYTES)
                .put("finalTransformedChunkSize", (logSizeBytes - 1) % CHUNK_BYTES + 1);
        ObjectNode places = json.putObject("segmentIndexes");
        for (IndexType type : IndexType.values()) {
            Extent extent = indexes.get(type);
            if (extent == null) {
                places.putNull(nameOf(type));
            } else {
                places.putObject(nameOf(type))
                        .put("position", extent.position())
                        .put("size", extent.size());
            }
        }
        json.put("compression", false);
        describe(segment, json.putObject("remoteLogSegmentMetadata"));
        return JSON.writeValueAsBytes(json);
    }

    /** No broker reads this part. The metadata topic can be rebuilt from it. */
    private static void describe(RemoteLogSegmentMetadata segment, ObjectNode json) {
        TopicIdPartition partition = segment.topicIdPartition();
        ObjectNode id = json.putObject("remoteLogSegmentId");
        id.putObject("topicIdPartition")
                .put("topicId", partition.topicId().toString())
                .putObject("topicPartition")
                .put("topic", partition.topic())
                .put("partition", partition.partition());
        id.put("id", segment.remoteLogSegmentId().id().toString());
        json.put("startOffset", segment.startOffset())
                .put("endOffset", segment.endOffset())
                .put("maxTimestampMs", segment.maxTimestampMs())
                .put("brokerId", segment.brokerId())
                .put("eventTimestampMs", segment.eventTimestampMs());
        ObjectNode epochs = json.putObject("segmentLeaderEpochs");
        segment.segmentLeaderEpochs().forEach((epoch, offset) -> epochs.put(epoch.toString(), offset));
        json.put("txnIdxEmpty", segment.isTxnIdxEmpty());
    }

    private static String nameOf(IndexType type) {
        return switch (type) {
            case OFFSET -> "offset";
            case TIMESTAMP -> "timestamp";
            case PRODUCER_SNAPSHOT -> "producerSnapshot";
            case LEADER_EPOCH -> "leaderEpoch";
            case TRANSACTION -> "transaction";
        };
    }

    private static int number(JsonNode parent, String name, String location) throws IOException {
        JsonNode value = parent.path(name);
        if (!value.isInt() || value.intValue() < 0) {
            throw new IOException(location + " is damaged: a field '" + name + "' is missing or invalid");
        }
        return value.intValue();
    }
}
