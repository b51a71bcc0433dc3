package io.highwater.tiering.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class RangeBuffersTest {
    private final RangeBuffers buffers = new RangeBuffers(100, 100);

    @Test
    void directBuffersAreLimitedAndUsedAgain() {
        ByteBuffer first = buffers.take(60);
        ByteBuffer second = buffers.take(60);
        assertThat(first.isDirect()).isTrue();
        assertThat(second.isDirect()).isFalse();

        buffers.giveBack(first);
        buffers.giveBack(second);

        assertThat(buffers.take(100)).isSameAs(first);
        assertThat(first.remaining()).isEqualTo(100);
    }

    @Test
    void smallAndLargeRangesTakeNoDirectBuffer() {
        assertThat(buffers.take(25).capacity()).isEqualTo(25);
        assertThat(buffers.take(101).capacity()).isEqualTo(101);
        assertThat(buffers.take(26).capacity())
                .isEqualTo(buffers.capacityFor(26))
                .isEqualTo(100);
    }
}
