package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UploadRateTest {
    private static final long CHECK_MS = 60_000;

    private final NetworkFixture network =
            new NetworkFixture(new SocketSettings(2 << 20, -1, -1, 50, -1, CHECK_MS, 30_000));

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        network.close();
    }

    @Test
    void aSlowClientIsDisconnectedIfOthersWaitForMemory() throws Exception {
        byte[] frame = WireClient.frame(1, Messages.produce(new byte[1_000_000]), Messages.PRODUCE);
        List<WireClient> slow = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            WireClient client = network.connect();
            slow.add(client);
            // The write waits if the socket's buffers are small, and fails if the client is disconnected.
            new Thread(new FutureTask<>(() -> {
                        client.sendRaw(Arrays.copyOf(frame, 900_000));
                        return true;
                    }))
                    .start();
        }
        await().until(network.memory::isShort);

        network.clock.skipUntil(
                CHECK_MS,
                () -> !network.memory.isShort() && !network.log.lines().isEmpty());
        for (WireClient client : slow) {
            client.close();
        }
        network.connect().sendRaw(frame);

        network.nextCall().promise().complete(null);
        assertThat(network.log.lines()).isNotEmpty().allMatch(line -> line.contains("too slowly"));
    }

    @Test
    void aSlowClientIsAcceptedIfNobodyWaits() throws Exception {
        byte[] frame = WireClient.frame(1, Messages.produce(new byte[900_000]), Messages.PRODUCE);
        WireClient slow = network.connect();
        slow.sendRaw(Arrays.copyOf(frame, frame.length - 1));
        network.clock.skipUntil(CHECK_MS, () -> network.clock.timersOf(CHECK_MS) > 20);

        slow.sendRaw(Arrays.copyOfRange(frame, frame.length - 1, frame.length));

        network.nextCall().promise().complete(null);
    }
}
