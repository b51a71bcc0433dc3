package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.wire.frame.FrameDecoder;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReceiveThresholdTest {
    private final List<Object> thresholds = new ArrayList<>();
    private final FrameDecoder decoder = new FrameDecoder(1 << 20, (frameBytes, isWhole, apiKey) -> true);
    private final EmbeddedChannel channel = EmbeddedChannel.builder()
            .config(new DefaultChannelConfig(new EmbeddedChannel()) {
                @Override
                public <T> boolean setOption(ChannelOption<T> option, T value) {
                    return thresholds.add(value);
                }
            })
            .build();

    @AfterEach
    void release() {
        channel.finishAndReleaseAll();
    }

    @Test
    void waitsForTheRestOfARequestAndThenForAnyByte() {
        receiveFirstPart(false);

        channel.writeInbound(Unpooled.buffer().writeZero(99_000));

        assertThat(thresholds).containsExactly(99_000, 1);
    }

    @Test
    void doesNotWaitForWhatTlsMayHaveReadAlready() {
        receiveFirstPart(true);

        channel.writeInbound(Unpooled.buffer().writeZero(99_000 - 16_384));

        assertThat(thresholds).hasSize(2).endsWith(1);
    }

    @Test
    void readsWhatASlowClientHasSent() {
        receiveFirstPart(false);

        channel.advanceTimeBy(50, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();

        assertThat(thresholds).containsExactly(99_000, 1);
    }

    private void receiveFirstPart(boolean isEncrypted) {
        channel.freezeTime();
        channel.pipeline().addLast(decoder, new ReceiveThreshold(decoder, isEncrypted));
        channel.writeInbound(Unpooled.buffer().writeInt(100_000).writeZero(1000));
    }
}
