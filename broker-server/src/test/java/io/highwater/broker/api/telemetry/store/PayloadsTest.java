package io.highwater.broker.api.telemetry.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.highwater.storage.codec.Codecs;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.apache.kafka.common.record.internal.CompressionType;
import org.junit.jupiter.api.Test;

class PayloadsTest {
    @Test
    void emptyBlocksOfLz4CostNoMemory() throws IOException {
        byte[] frame = HexFormat.of().parseHex("04224d18604082" + "0100000000".repeat(20_000) + "00000000");
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Codecs.require(CompressionType.LZ4);
        long before = threads.getCurrentThreadAllocatedBytes();

        ByteBuffer inflated = Payloads.inflate(ByteBuffer.wrap(frame), CompressionType.LZ4.id, 1 << 20);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(20 << 20);
        assertThat(inflated).isEqualTo(ByteBuffer.allocate(0));
    }
}
