package io.highwater.storage.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class SpareBuffersTest {
    private final SpareBuffers buffers = new SpareBuffers();

    @Test
    void aReleasedBufferIsGivenOutOnceForItsSize() {
        ByteBuffer first = buffers.get(100).put((byte) 1);

        buffers.release(first);

        assertThat(buffers.get(99)).isNotSameAs(first);
        assertThat(buffers.get(100)).isSameAs(first).matches(again -> again.remaining() == 100);
        assertThat(buffers.get(100)).isNotSameAs(first);
    }

    @Test
    void theOldestBuffersAreDroppedAtTheLimit() {
        ByteBuffer old = buffers.get(1);
        ByteBuffer large = buffers.get(SpareBuffers.MAX_BYTES);

        buffers.release(old);
        buffers.release(large);
        buffers.release(buffers.get(SpareBuffers.MAX_BYTES + 1));

        assertThat(buffers.get(1)).isNotSameAs(old);
        assertThat(buffers.get(SpareBuffers.MAX_BYTES)).isSameAs(large);
    }
}
