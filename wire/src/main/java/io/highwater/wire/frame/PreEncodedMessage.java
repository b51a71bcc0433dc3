package io.highwater.wire.frame;

import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.protocol.types.Schema;

/**
 * A message that is encoded already, so that an event loop only copies its bytes to send it. For messages without
 * records.
 */
public final class PreEncodedMessage implements ApiMessage {
    /** About 20 new topics with their settings, or 800 deleted ones. */
    private static final int MAX_FIELDS_ON_LOOP = 4_000;

    private static final Set<ApiKeys> OF_RECORDS =
            EnumSet.of(ApiKeys.PRODUCE, ApiKeys.FETCH, ApiKeys.SHARE_FETCH, ApiKeys.FETCH_SNAPSHOT);

    private final ApiMessage message;
    private final short version;
    private byte[] bytes;

    private PreEncodedMessage(ApiMessage message, short version, byte[] bytes) {
        this.message = message;
        this.version = version;
        this.bytes = bytes;
    }

    /**
     * Encodes the message, which takes long for a large one: not for an event loop.
     *
     * @throws LimitException if it is too large
     */
    public static PreEncodedMessage of(ApiMessage message, short version, long maxBytes) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        ResponseEncoder.addSize(message, size, cache, version, maxBytes);
        byte[] bytes = new byte[size.totalSize()];
        message.write(new ByteBufferAccessor(ByteBuffer.wrap(bytes)), cache, version);
        return new PreEncodedMessage(message, version, bytes);
    }

    /**
     * Whether a response has so many fields that an event loop should not encode it. Stops counting there. False for
     * one that is encoded already, and for the hot APIs, which may have records.
     */
    public static boolean isWorthwhile(ApiMessage response, short version) {
        if (response instanceof PreEncodedMessage || OF_RECORDS.contains(ApiKeys.forId(response.apiKey()))) {
            return false;
        }
        FieldCount fields = new FieldCount();
        try {
            response.addSize(fields, new ObjectSerializationCache(), version);
        } catch (RuntimeException e) {
            // It has too many fields, or a fault that its encoding will report.
        }
        return fields.count > MAX_FIELDS_ON_LOOP;
    }

    /** Kafka's messages add their sizes field by field. */
    private static final class FieldCount extends MessageSizeAccumulator {
        private int count;

        @Override
        public void addBytes(int size) {
            if (++count > MAX_FIELDS_ON_LOOP) {
                throw new LimitException("it has too many fields for an event loop");
            }
        }
    }

    /** The message that was encoded. */
    public ApiMessage message() {
        return message;
    }

    /** The response has got this throttle time. Few have that field elsewhere than first, and are encoded again. */
    public void onThrottled(int throttleTimeMs) {
        Schema schema = ApiKeys.forId(apiKey()).messageType.responseSchemas()[version];
        BoundField field = schema.get("throttle_time_ms");
        if (field != null && field.equals(schema.get(0))) {
            ByteBuffer.wrap(bytes).putInt(0, throttleTimeMs);
        } else if (field != null) {
            bytes = of(message, version, bytes.length).bytes;
        }
    }

    @Override
    public short apiKey() {
        return message.apiKey();
    }

    @Override
    public short lowestSupportedVersion() {
        return version;
    }

    @Override
    public short highestSupportedVersion() {
        return version;
    }

    @Override
    public void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short wanted) {
        if (wanted != version) {
            throw new IllegalStateException("encoded in version " + version + ", not in " + wanted);
        }
        size.addBytes(bytes.length);
    }

    @Override
    public void write(Writable out, ObjectSerializationCache cache, short wanted) {
        out.writeByteArray(bytes);
    }

    @Override
    public void read(Readable in, short wanted) {
        throw new UnsupportedOperationException("encoded already");
    }

    @Override
    public List<RawTaggedField> unknownTaggedFields() {
        return message.unknownTaggedFields();
    }

    @Override
    public Message duplicate() {
        return this;
    }
}
