package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.scheduling.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.FixedRecvByteBufAllocator;
import org.junit.jupiter.api.Test;

class BoundedReadsTest {
    private static final int WANTED_BYTES = 64 << 10;

    @Test
    void oneReadOfEachConnectionFitsIntoAnEighthOfTheMemory() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        long most =
                MemoryBudget.ofProcess(Clock.SYSTEM).pool(Pool.CONNECTIONS).maxBytes() / AcceptedConnection.PLAIN_BYTES;

        for (int connections = 1; connections <= most; connections *= 2) {
            assertThat((long) connections * readBytes(connections, false)).isLessThanOrEqualTo(heapBytes / 8);
        }
    }

    @Test
    void fewConnectionsReadAllTheyWantUnlessTheyWait() {
        assertThat(readBytes(100, false)).isEqualTo(WANTED_BYTES);
        assertThatThrownBy(() -> readBytes(100, true)).isInstanceOf(PausedReads.RefusedReadException.class);
    }

    private static int readBytes(int connections, boolean isWaiting) {
        ByteBuf buffer = new BoundedReads(
                        new FixedRecvByteBufAllocator(WANTED_BYTES), () -> connections, () -> isWaiting)
                .newHandle()
                .allocate(UnpooledByteBufAllocator.DEFAULT);
        int bytes = buffer.capacity();
        buffer.release();
        return bytes;
    }
}
