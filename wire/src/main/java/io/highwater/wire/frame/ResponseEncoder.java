package io.highwater.wire.frame;

import io.netty.buffer.ByteBufAllocator;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/**
 * Encodes responses without copying records: the other fields go into one buffer, which is split where records come in
 * between. Hot: one call for each response. Stateless.
 */
public final class ResponseEncoder {
    private ResponseEncoder() {}

    /** @throws LimitException if the body or one of its strings is too large */
    static void addSize(
            ApiMessage body,
            MessageSizeAccumulator size,
            ObjectSerializationCache cache,
            short version,
            long maxFieldBytes) {
        try {
            body.addSize(size, cache, version);
        } catch (RuntimeException e) {
            // An error message that quotes a name of the max length. The library has no type for this failure.
            if (String.valueOf(e.getMessage()).endsWith("too long to be serialized")) {
                throw new LimitException("its names are too long for its response: " + e.getMessage());
            }
            throw e;
        }
        // A size is negative if it has overflowed.
        if (size.sizeExcludingZeroCopy() < 0 || size.sizeExcludingZeroCopy() > maxFieldBytes) {
            throw new LimitException("its response would have over " + (maxFieldBytes >> 20)
                    + " MiB without records, the limit for one response on this heap; ask for less at once");
        }
    }

    /**
     * Encodes one response. Becomes the owner of every {@link LeasedRecords} in the body, also when it throws.
     *
     * @param allocator for the direct buffer of header and fields
     * @param headerVersion of the response header, as {@link Request#answerHeaderVersion()} says
     * @param version of the body, as {@link Request#answerVersion()} says
     * @param maxFieldBytes the max size without records
     * @throws LimitException if the response is too large
     * @throws RuntimeException if the body cannot be written in this version, which is a bug of this broker
     */
    public static EncodedResponse encode(
            ByteBufAllocator allocator,
            int correlationId,
            short headerVersion,
            ApiMessage body,
            short version,
            long maxFieldBytes) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(correlationId);
        ResponsePartsWriter writer = null;
        try {
            header.addSize(size, cache, headerVersion);
            addSize(body, size, cache, version, maxFieldBytes);
            writer = new ResponsePartsWriter(allocator, Integer.BYTES + size.sizeExcludingZeroCopy());
            writer.writeInt(size.totalSize());
            header.write(writer, cache, headerVersion);
            body.write(writer, cache, version);
            return writer.finish(Integer.BYTES + (long) size.totalSize());
        } catch (RuntimeException | OutOfMemoryError e) {
            if (writer != null) {
                writer.abandon();
            }
            LeasedRecords.releaseAll(body);
            throw e;
        }
    }
}
