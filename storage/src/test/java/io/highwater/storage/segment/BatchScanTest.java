package io.highwater.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class BatchScanTest {
    /** A damaged index can contain any position, even a negative one. */
    @Test
    void aPositionBeforeTheFileIsDamage() {
        ByteBuffer bytes = ByteBuffer.allocate(1_000);

        assertThat(BatchScan.sizeAt(bytes, -529_498_366, 1_000)).isEqualTo(BatchScan.DAMAGED);
        assertThat(BatchScan.sizeAt(bytes, Integer.MIN_VALUE, 1_000)).isEqualTo(BatchScan.DAMAGED);
    }
}
