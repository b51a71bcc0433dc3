package io.highwater.storage.validation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BlockBuffersTest {
    @Test
    void aThreadKeepsItsSmallBuffer() {
        assertThat(reusedByTenThreads(BlockBuffers.MAX_OWN_BYTES)).isEqualTo(10);
    }

    @Test
    void allThreadsTogetherKeepFewLargeOnes() {
        assertThat(reusedByTenThreads(1 << 20)).isBetween(1L, (long) BlockBuffers.MAX_SHARED);
    }

    private static long reusedByTenThreads(int capacity) {
        List<BlockBuffers> threads =
                Stream.generate(BlockBuffers::new).limit(10).toList();
        List<ByteBuffer> first =
                threads.stream().map(each -> each.get(capacity)).toList();
        for (int i = 0; i < threads.size(); i++) {
            threads.get(i).release(first.get(i).put(0, (byte) 7));
        }
        return threads.stream().filter(each -> each.get(capacity).get(0) == 7).count();
    }
}
