package io.highwater.tiering.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RangeBuffersTest {
    private final RangeBuffers buffers = new RangeBuffers(320, 320, 320);

    @Test
    void directMemoryIsLimitedAndUsedAgainForAnySize() {
        ByteBuffer first = buffers.take(200);
        ByteBuffer second = buffers.take(120);
        assertThat(List.of(first, second)).allMatch(ByteBuffer::isDirect);
        assertThat(buffers.take(20).isDirect()).isFalse();

        buffers.giveBack(first);
        buffers.giveBack(second);

        ByteBuffer whole = buffers.take(320);
        assertThat(whole.isDirect()).isTrue();
        assertThat(whole.remaining()).isEqualTo(320);
    }

    @Test
    void buffersThatAreInUseNeverShareMemory() {
        Random random = new Random(1);
        Map<Integer, ByteBuffer> used = new HashMap<>();
        for (int step = 0; step < 2_000; step++) {
            int slot = random.nextInt(6);
            ByteBuffer old = used.remove(slot);
            if (old != null) {
                while (old.hasRemaining()) {
                    assertThat((int) old.get()).isEqualTo(slot);
                }
                buffers.giveBack(old);
            }
            byte[] content = new byte[1 + random.nextInt(130)];
            Arrays.fill(content, (byte) slot);
            used.put(slot, buffers.take(content.length).put(0, content));
        }
    }

    @Test
    void smallAndLargeRangesTakeNoDirectMemory() {
        assertThat(buffers.take(10).isDirect()).isFalse();
        assertThat(buffers.take(321).isDirect()).isFalse();
        assertThat(buffers.take(26).capacity())
                .isEqualTo(buffers.capacityFor(26))
                .isEqualTo(30);
    }
}
