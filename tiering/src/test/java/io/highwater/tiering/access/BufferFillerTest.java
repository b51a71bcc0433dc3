package io.highwater.tiering.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class BufferFillerTest {
    private final ByteBuffer buffer = ByteBuffer.allocate(4).limit(3);
    private final BufferFiller filler = new BufferFiller(buffer);

    @Test
    void aSecondAttemptBeginsAgainAndEndsAtTheLimit() throws IOException {
        assertThat(filler.fillFrom(new ByteArrayInputStream(new byte[] {9, 9}))).isEqualTo(2);
        assertThat(filler.fillFrom(new ByteArrayInputStream(new byte[] {1, 2, 3, 4})))
                .isEqualTo(3);

        assertThat(buffer.array()).containsExactly(1, 2, 3, 0);
    }

    @Test
    void aDownloadThatWasGivenUpWritesNothing() {
        filler.close();

        assertThatThrownBy(() -> filler.fillFrom(new ByteArrayInputStream(new byte[] {9})))
                .isInstanceOf(InterruptedIOException.class);
        assertThat(buffer.array()).containsOnly(0);
    }
}
