package io.highwater.tiering;

import static io.highwater.tiering.LoneLeader.SEGMENT_BYTES;
import static io.highwater.tiering.RunningTiering.MAX_WAITING_READS;
import static io.highwater.tiering.RunningTiering.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.tiering.access.Activity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A store whose calls neither return nor fail. */
@Timeout(value = 90, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HangingStoreTest {
    private static final Duration TOO_LONG = Duration.ofSeconds(HangWatch.MAX_SECONDS);

    private final CompletableFuture<Boolean> back = new CompletableFuture<>();
    private final AtomicInteger hanging = new AtomicInteger();
    private RunningTiering broker;

    /** As a file on a dead mount: a call does not return, nor does an interrupt of it, which closes the file. */
    private final class DeadFile extends AbstractInterruptibleChannel {
        void use() {
            begin();
            hanging.incrementAndGet();
            back.join();
            try {
                end(true);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        protected void implCloseChannel() {
            back.join();
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        broker = new RunningTiering(directory);
    }

    @AfterEach
    void stop() {
        back.complete(true);
        broker.close();
    }

    @Test
    void aCopyThatHangsIsReportedAndItsSegmentStays() throws Exception {
        hang();
        broker.leader.write(1);
        awaitHanging();
        broker.leader.write(2);
        broker.advance(TOO_LONG.minusMillis(1));
        broker.awaitRound();
        assertThat(broker.events).isEmpty();

        broker.advance(Duration.ofMillis(1));
        broker.awaitRound();

        assertThat(broker.events)
                .containsExactly(
                        "Cannot copy a segment to the remote store: segment 0: the store has not answered for 30 s");
        assertThat(broker.tiering.failing(Activity.COPY)).isOne();
        assertThat(broker.leader.retain()).isZero();
        assertThat(hanging).hasValue(1);

        back.complete(true);
        await(() -> broker.leader.retain() == 3 && broker.tiering.failing(Activity.COPY) == 0);
        assertThat(broker.store.copied).hasSize(3);
        assertThat(broker.bytesAt(0)).isEqualTo(SEGMENT_BYTES);
    }

    @Test
    void aDeletionThatHangsIsReportedAndStopsNoCopy() throws Exception {
        broker.writeToStore(2); // so the copier has nothing left to do for the first
        hang();
        broker.leader.raiseLogStart(1, 0);
        awaitHanging();
        broker.store.beforeCall = () -> {};
        broker.advance(TOO_LONG);

        broker.writeToStore(1);

        broker.awaitRound();
        assertThat(broker.events).singleElement().asString().startsWith("Cannot delete a segment");
        assertThat(broker.store.deleted).isEmpty();

        back.complete(true);
        await(() -> broker.tiering.failing(Activity.DELETE) == 0);
        assertThat(broker.store.deleted).containsExactly(broker.store.copied.get(0));
    }

    @Test
    void readsThatHangAreReportedAndDoNotPileUp() throws Exception {
        int segments = MAX_WAITING_READS + 2;
        broker.writeToStore(segments);
        hang();
        var first = broker.read(0);
        awaitHanging();
        for (int offset = 0; offset <= MAX_WAITING_READS; offset++) {
            assertThat(broker.read(offset)).isNotDone();
        }
        assertThat(broker.read(segments - 1)).isCompletedWithValue(Optional.empty());

        broker.advance(TOO_LONG);
        broker.awaitRound();

        assertThat(broker.events)
                .containsExactly("Cannot read from the remote store: segment 0: the store has not answered for 30 s");
        assertThat(broker.read(0)).as("no more readers wait for that call").isCompletedWithValue(Optional.empty());
        assertThat(broker.tiering.waitingReads()).isEqualTo(MAX_WAITING_READS);
        assertThat(hanging).hasValue(1);

        back.complete(true);
        await(() -> first.isDone() && broker.bytesAt(0) == SEGMENT_BYTES);
        await(() -> broker.bytesAt(segments - 1) == SEGMENT_BYTES && broker.tiering.failing(Activity.FETCH) == 0);
    }

    @Test
    void aLostReadIsOneProblemUntilItReturnsWhileOthersSucceed() throws Exception {
        broker.writeToStore(2);
        await(() -> broker.bytesAt(1) == SEGMENT_BYTES); // now in the cache
        hang();
        var lost = broker.read(0);
        awaitHanging();
        broker.store.beforeCall = () -> {};
        broker.advance(TOO_LONG);
        broker.awaitRound();

        assertThat(broker.bytesAt(1)).isEqualTo(SEGMENT_BYTES);
        broker.awaitRound();

        assertThat(broker.events).hasSize(1);
        back.complete(true);
        await(() -> lost.isDone() && broker.tiering.failing(Activity.FETCH) == 0);
    }

    @Test
    void aCallThatHangsIsEndedAndItsNextAttemptGetsTwiceTheTime() throws Exception {
        broker.store.beforeCall = () -> {
            hanging.incrementAndGet();
            try {
                back.get();
            } catch (InterruptedException | ExecutionException e) {
                throw new IllegalStateException("ended", e);
            }
        };
        broker.leader.write(1);
        awaitHanging();

        broker.advance(TOO_LONG.multipliedBy(2));
        await(() -> hanging.get() == 2);
        broker.awaitRound();
        broker.advance(TOO_LONG.multipliedBy(3));
        broker.awaitRound();
        assertThat(hanging).hasValue(2);
        broker.advance(TOO_LONG);
        await(() -> hanging.get() == 3);

        back.complete(true);
        await(() -> broker.leader.retain() == 1);
    }

    @Test
    void aThreadThatNotEvenAnInterruptFreesIsReplaced() throws Exception {
        broker.writeToStore(2);
        hang();
        var lost = broker.read(0);
        awaitHanging();
        broker.store.beforeCall = () -> {};

        broker.advance(TOO_LONG.multipliedBy(2));

        await(() -> broker.bytesAt(1) == SEGMENT_BYTES);
        assertThat(lost).isNotDone();
    }

    @Test
    void theBrokerStopsAlthoughNeitherAnInterruptNorClosingReturns() throws IOException {
        hang();
        broker.leader.write(1);
        awaitHanging();

        broker.tiering.close(1);

        assertThat(broker.leader.retain()).isZero();
        assertThat(broker.events).isEmpty();
    }

    @Test
    void theBrokerStopsAlthoughOnlyClosingHangs() {
        hang();

        broker.tiering.close(1);

        await(() -> hanging.get() == 1);
    }

    private void hang() {
        broker.store.beforeCall = () -> new DeadFile().use();
    }

    /** Until a round has seen the call. */
    private void awaitHanging() {
        await(() -> hanging.get() > 0);
        broker.awaitRound();
    }
}
