package io.highwater.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GuardedCallTest {
    private final ThreadPool pool = ThreadPool.single("guarded", 1);
    private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    private final CompletableFuture<String> answer = new CompletableFuture<>();
    private final BlockingQueue<Timer> timers = new LinkedBlockingQueue<>();
    private final StillClock time = new StillClock();

    /** Its timers run only when the test takes them. */
    private final Clock clock = new Clock() {
        @Override
        public long wallMs() {
            return time.wallMs();
        }

        @Override
        public long monotonicMs() {
            return time.monotonicMs();
        }

        @Override
        public Runnable after(long delayMs, Runnable task) {
            timers.add(new Timer(delayMs, task));
            return () -> {};
        }
    };

    private record Timer(long delayMs, Runnable task) {}

    /** As a file on a dead mount: an interrupt closes it, and that waits as long as the read does. */
    private final class DeadFile extends AbstractInterruptibleChannel {
        final CompletableFuture<Boolean> closing = new CompletableFuture<>();

        String read() {
            begin();
            return hang();
        }

        @Override
        protected void implCloseChannel() {
            closing.complete(true);
            answer.join();
        }
    }

    @AfterEach
    void stop() {
        answer.complete("late");
        assertThat(ThreadPool.stop(pool, 60)).isTrue();
    }

    @Test
    void theCallerGetsTheResultOrTheFailure() throws Exception {
        assertThat(GuardedCall.start(pool, clock, () -> Thread.currentThread().getName())
                        .await(1))
                .isEqualTo("guarded");
        GuardedCall<String> failing = GuardedCall.start(pool, clock, () -> {
            throw new IOException("gone");
        });
        assertThatThrownBy(() -> failing.await(1)).cause().hasMessage("gone");
    }

    @Test
    void theLimitStartsAgainWithProgressAndTheCallOutlastsIt() throws Exception {
        GuardedCall<String> call = GuardedCall.start(pool, clock, this::hang);
        time.advance(1_000); // nobody waits yet
        FutureTask<String> waiting = new FutureTask<>(() -> call.await(100));
        Threads.start("waiting", waiting);

        Timer first = timers.take();
        time.advance(70);
        call.onProgress();
        time.advance(30);
        first.task.run();
        Timer second = timers.take();
        time.advance(70);
        second.task.run();

        assertThat(first.delayMs).isEqualTo(100);
        assertThat(second.delayMs).isEqualTo(70);
        assertThatThrownBy(waiting::get).hasCauseInstanceOf(TimeoutException.class);
        answer.complete("back");
        assertThat(call.await(100)).isEqualTo("back");
    }

    @Test
    void givingUpAbortsWorkThatIgnoresInterrupts() {
        GuardedCall<String> call = GuardedCall.start(pool, clock, () -> {
            GuardedCall.current().abortBy(() -> answer.complete("aborted"));
            return hang();
        });
        begun.join();

        call.giveUp();

        assertThat(answer.join()).isEqualTo("aborted");
    }

    @Test
    void givingUpDoesNotWaitForTheInterruptAndNoneOutlastsTheWork() throws Exception {
        DeadFile file = new DeadFile();
        GuardedCall<String> call = new GuardedCall<>(clock, file::read);
        var isInterrupted = pool.submit(() -> {
            call.runHere();
            return Thread.currentThread().isInterrupted();
        });
        begun.join();

        call.giveUp();

        file.closing.join();
        answer.complete("back");
        assertThat(isInterrupted.get()).isFalse();
    }

    @Test
    void aCallThatIsGivenUpDoesNotBegin() {
        GuardedCall<Boolean> call = new GuardedCall<>(clock, () -> begun.complete(true));

        call.giveUp();
        call.run();

        assertThat(begun).isNotDone();
        assertThatThrownBy(() -> call.await(1)).isInstanceOf(CancellationException.class);
    }

    /** Ignores interrupts. */
    private String hang() {
        begun.complete(true);
        return answer.join();
    }
}
