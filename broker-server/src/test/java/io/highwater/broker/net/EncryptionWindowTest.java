package io.highwater.broker.net;

import static io.highwater.broker.net.EncryptionWindow.MAX_PORTION_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.wire.frame.LeasedRecords;
import io.highwater.wire.frame.ResponseEncoder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.junit.jupiter.api.Test;

/** The second half of a response's records has left the memory before it is its turn. */
class EncryptionWindowTest implements LeasedRecords.Pages {
    private static final int RECORD_BYTES = 4 * MAX_PORTION_BYTES;

    private final EmbeddedChannel channel = new EmbeddedChannel(new EncryptionWindow());
    private final CompletableFuture<Void> load = new CompletableFuture<>();
    private boolean isReleased;

    @Test
    void evictedRecordsArePassedOnOnlyAfterTheyHaveBeenLoaded() {
        long sizeBytes = respond();
        long before = passedOn();
        assertThat(before).isBetween((long) MAX_PORTION_BYTES, RECORD_BYTES / 2L);

        load.complete(null);

        assertThat(before + passedOn()).isEqualTo(sizeBytes);
        assertThat(isReleased).isTrue();
    }

    @Test
    void theLeaseOutlivesItsConnectionUntilTheLoadHasEnded() {
        respond();
        passedOn();
        var unused = channel.close();
        assertThat(isReleased).isFalse();

        load.complete(null);

        assertThat(isReleased).isTrue();
    }

    @Test
    void aLoadThatFailsIsAnErrorOfTheConnection() {
        respond();
        passedOn();

        load.completeExceptionally(new IOException("Input/output error"));
        channel.runPendingTasks();

        assertThatThrownBy(channel::checkException).hasRootCauseMessage("Input/output error");
        var unused = channel.close();
        assertThat(isReleased).isTrue();
    }

    /** Returns the size of the response. */
    private long respond() {
        LeasedRecords records = LeasedRecords.mapped(ByteBuffer.allocateDirect(RECORD_BYTES), () -> isReleased = true)
                .evictable(this);
        FetchResponseData response = new FetchResponseData()
                .setResponses(List.of(new FetchableTopicResponse()
                        .setTopic("t")
                        .setPartitions(List.of(new PartitionData().setRecords(records)))));
        var encoded = ResponseEncoder.encode(channel.alloc(), 1, (short) 1, response, (short) 12, 1 << 20);
        channel.writeOutbound(encoded.parts().toArray());
        return encoded.sizeBytes();
    }

    private long passedOn() {
        long sizeBytes = 0;
        channel.runPendingTasks();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            sizeBytes += part.readableBytes();
            part.release();
            channel.runPendingTasks();
        }
        return sizeBytes;
    }

    @Override
    public boolean areInMemory(int index, int length) {
        return load.isDone() || index + length <= RECORD_BYTES / 2;
    }

    @Override
    public CompletionStage<?> load(int index, int length) {
        assertThat(index + length).isEqualTo(RECORD_BYTES);
        return load;
    }
}
