package io.highwater.storage.codec;

import java.nio.ByteBuffer;

/**
 * Decompresses the usual form of one codec from array to array. It never refuses: it declines, and Kafka's stream
 * decides. So it may decline anything, but what it returns must be exactly what that stream gives before it ends without
 * an error. One thread at a time.
 */
interface WholeDecoder {
    int DECLINED = -1;

    /**
     * Returns the number of bytes now in {@code target}, or {@link #DECLINED}. What cannot fit is declined before any
     * work, unless its header lies.
     *
     * @param source little-endian, over an array from its first byte. Both arrays still hold other clients' bytes, which
     *     must not affect the result
     */
    int decode(ByteBuffer source, byte[] target);
}
