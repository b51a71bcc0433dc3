package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.Client;
import io.highwater.broker.metrics.Dialects;
import io.highwater.broker.metrics.Metrics;
import io.highwater.wire.frame.FrameGate;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FrameMemoryTest {
    private static final int LIMIT = 64 << 20;
    private static final Client.Owner GREEDY = new Client.Owner("greedy", InetAddress.getLoopbackAddress());
    private static final Client.Owner OTHER = new Client.Owner("other", InetAddress.getLoopbackAddress());

    private final MemoryBudget budget = new MemoryBudget(LIMIT);
    private final Metrics metrics = new Metrics(1, Dialects.usual());

    @AfterEach
    void close() {
        metrics.close();
    }

    /** Each size, for clients and for what may be a follower, with and without a login. */
    @ParameterizedTest
    @ValueSource(ints = {60_000, 500_000, 3_000_000})
    void unfinishedUploadsOfOneClientLeaveRoomForAnother(int frameBytes) {
        for (int apiKey : List.of(FrameGate.UNKNOWN, (int) ApiKeys.FETCH.id)) {
            for (Client.Owner beforeLogin : List.of(GREEDY, OTHER)) {
                List<FrameMemory> uploads = new ArrayList<>();
                do {
                    FrameMemory upload = connect(beforeLogin);
                    upload.onLogin(GREEDY);
                    uploads.add(upload);
                    upload.take(frameBytes, frameBytes - 1, apiKey);
                } while (!uploads.get(uploads.size() - 1).isOneTooMany() && uploads.size() < 2_000);

                for (int i = 0; i < 10; i++) {
                    uploads.add(connect(OTHER));
                    assertThat(uploads.get(uploads.size() - 1).take(900_000, 899_999, FrameGate.UNKNOWN))
                            .isEqualTo(900_000);
                }
                assertThat(uploads).hasSizeLessThan(1_000);
                uploads.forEach(FrameMemory::cleanUp);
                assertThat(budget.usedBytes()).isZero();
            }
        }
    }

    @Test
    void aHugeUploadAndFurtherOnesOfOneClientDoNotStopAnother() {
        assertThat(connect(GREEDY).take(90 << 20, 30 << 20, FrameGate.UNKNOWN)).isEqualTo(90 << 20);
        for (int frameBytes : List.of(1 << 20, 60_000)) {
            for (int i = 0; i < 20; i++) {
                connect(GREEDY).take(frameBytes, frameBytes - 1, FrameGate.UNKNOWN);
            }
            AtomicBoolean isWoken = new AtomicBoolean();
            FrameMemory first = connect(OTHER);
            FrameMemory second = new FrameMemory(budget, OTHER, metrics.network(), () -> isWoken.set(true));

            assertThat(first.take(frameBytes, frameBytes, FrameGate.UNKNOWN)).isEqualTo(frameBytes);
            assertThat(second.take(frameBytes, frameBytes, FrameGate.UNKNOWN)).isEqualTo(FrameGate.NOT_NOW);
            first.cleanUp();
            assertThat(isWoken).isTrue();
            assertThat(second.take(frameBytes, frameBytes, FrameGate.UNKNOWN)).isEqualTo(frameBytes);
            second.cleanUp();
        }
    }

    @ParameterizedTest
    @CsvSource({"2000000, 900000", "2000000, 20000", "50000000, 900000", "50000000, 20000"})
    void aLargeRequestThatWaitsDoesNotStopTheSmallerOnesOfItsClient(int largeBytes, int smallerBytes) {
        assertThat(connect(GREEDY).take(100 << 20, 30 << 20, FrameGate.UNKNOWN)).isEqualTo(100 << 20);
        assertThat(upload(connect(OTHER), largeBytes)).isFalse();

        assertThat(upload(connect(OTHER), smallerBytes)).isTrue();
    }

    /** Fills each piece of memory that it gets. Returns whether the frame is complete. */
    private static boolean upload(FrameMemory connection, int frameBytes) {
        int arrivedBytes = 1;
        while (arrivedBytes != FrameGate.NOT_NOW && arrivedBytes < frameBytes) {
            arrivedBytes = connection.take(frameBytes, arrivedBytes, FrameGate.UNKNOWN);
        }
        return arrivedBytes == frameBytes;
    }

    @Test
    void twoUploadsOfOneClientDoNotWaitForEachOther() {
        FrameMemory other = connect(OTHER);
        FrameMemory first = connect(GREEDY);
        other.take(31 << 20, 31 << 20, FrameGate.UNKNOWN);
        assertThat(first.take(40 << 20, 1 << 20, FrameGate.UNKNOWN))
                .as("exempt among all clients")
                .isEqualTo(4 << 20);
        assertThat(connect(GREEDY).take(40 << 20, 4 << 20, FrameGate.UNKNOWN))
                .as("exempt in its client")
                .isEqualTo(FrameGate.NOT_NOW);

        assertThat(first.take(40 << 20, 16 << 20, FrameGate.UNKNOWN)).isEqualTo(40 << 20);
    }

    private FrameMemory connect(Client.Owner owner) {
        return new FrameMemory(budget, owner, metrics.network(), () -> {});
    }
}
