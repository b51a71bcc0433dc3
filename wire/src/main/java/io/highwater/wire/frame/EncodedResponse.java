package io.highwater.wire.frame;

import io.netty.util.ReferenceCounted;
import java.util.List;

/**
 * A response ready to be written, length in front included.
 *
 * @param parts each a {@link io.netty.buffer.ByteBuf} or a {@link io.netty.channel.FileRegion}, to be written in this
 *     order. The owner of the response releases each part once; a channel does so after writing it
 * @param sizeBytes all bytes, the four of the length included
 * @param fieldBytes the bytes that are not records, which are in memory of the response's own
 */
public record EncodedResponse(List<ReferenceCounted> parts, long sizeBytes, int fieldBytes) {}
