package io.highwater.broker.metrics.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.OwnThread;
import io.netty.channel.DefaultEventLoop;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Timeout(120)
class StallWatchTest {
    private static final CountDownLatch INITIALIZING = new CountDownLatch(1);

    private final List<Stall> stalls = new CopyOnWriteArrayList<>();
    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final CompletableFuture<Stall> bug = new CompletableFuture<>();
    private Runnable stopWatching;
    private Runnable stopWatchingForBugs;

    @BeforeEach
    void watch() {
        stopWatching = StallWatch.watch(stalls::add);
        stopWatchingForBugs = StallWatch.watchForBugs(bug::complete);
        onLoop(() -> ThreadActivity.isEventLoop(loop, loop::pendingTasks));
    }

    @AfterEach
    void endWatching() {
        stopWatching.run();
        stopWatchingForBugs.run();
        var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        FailTestOnStall.forget();
    }

    @Test
    void findsAnEventLoopThatWorksLongOnOneTask() {
        onLoop(this::workUntilFound);

        Stall stall = stalls.get(0);
        assertThat(stall.kind()).isEqualTo(Stall.Kind.EVENT_LOOP);
        assertThat(stall.busyMs()).isGreaterThanOrEqualTo(StallWatch.LIMIT_MS);
        assertThat(stall.toString()).contains("StallWatchTest.workUntilFound");
        assertThat(bug.join().toString()).contains("StallWatchTest.workUntilFound");
    }

    @Test
    void findsAThreadThatWaitsWhileItHoldsALock() throws Exception {
        CompletableFuture<Void> found = OwnThread.run(() -> {
            WatchedLock lock = new WatchedLock();
            lock.lock();
            try {
                while (stalls.isEmpty() || !bug.isDone()) {
                    pause();
                }
            } finally {
                lock.unlock();
            }
        });

        found.get();

        assertThat(stalls.get(0).kind()).isEqualTo(Stall.Kind.LOCK);
        assertThat(bug.join().toString()).contains("held a partition's lock", "Thread.sleep");
    }

    @Test
    void anEventLoopThatWaitsForALockIsNotFoundButTheThreadThatHoldsItIs() throws Exception {
        WatchedLock lock = new WatchedLock();
        CompletableFuture<Void> held = new CompletableFuture<>();
        CompletableFuture<Void> holder = OwnThread.run(() -> {
            lock.lock();
            try {
                held.complete(null);
                while (!lock.hasQueuedThreads() || stalls.isEmpty() || !bug.isDone()) {
                    pause();
                }
                pause();
            } finally {
                lock.unlock();
            }
        });
        held.get();

        onLoop(() -> {
            lock.lock();
            try {
                assertThat(lock.isHeldByCurrentThread()).isTrue();
            } finally {
                lock.unlock();
            }
        });

        holder.get();
        assertThat(stalls).extracting(Stall::kind).containsOnly(Stall.Kind.LOCK);
        assertThat(bug.join().kind()).isEqualTo(Stall.Kind.LOCK);
    }

    @Test
    void waitingForAFutureOnAnEventLoopIsABug() {
        onLoop(bug::join);

        assertThat(bug.join().toString()).contains("CompletableFuture.join");
    }

    @Test
    void waitingForALockWhoseHolderDoesNotBlockIsAStallButNoBug() {
        whileTheLoopWaitsForMyLock(() -> {
            while (stalls.isEmpty()) {
                Thread.onSpinWait();
            }
            workFor(100);
        });

        assertThat(stalls.get(0).kind()).isEqualTo(Stall.Kind.EVENT_LOOP);
        assertThat(bug).isNotDone();
    }

    @Test
    void waitingForALockWhoseHolderBlocksIsABug() {
        whileTheLoopWaitsForMyLock(bug::join);

        assertThat(bug.join().toString()).contains("CompletableFuture.join");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aSlowWriteIsAStallButNoBug() throws Exception {
        Pipe pipe = Pipe.open();
        try (var sink = pipe.sink();
                var source = pipe.source()) {
            int moreThanThePipeHolds = 2 << 20;
            var written = loop.submit(() -> {
                ThreadActivity.begins();
                return sink.write(ByteBuffer.allocate(moreThanThePipeHolds));
            });
            while (stalls.isEmpty()) {
                pause();
            }
            Channels.newInputStream(source).readNBytes(moreThanThePipeHolds);

            assertThat(written.get()).isEqualTo(moreThanThePipeHolds);
            assertThat(bug).isNotDone();
        }
    }

    @Test
    void manyShortTasksAreNoStall() {
        for (int i = 0; i < 60; i++) {
            loop.execute(() -> workFor(3));
        }
        onLoop(() -> {});

        assertThat(bug).isNotDone();
    }

    @Test
    void manyShortLocksAreNoStall() {
        WatchedLock lock = new WatchedLock();
        for (int i = 0; i < 60; i++) {
            lock.lock();
            try {
                workFor(3);
            } finally {
                lock.unlock();
            }
        }

        assertThat(bug).isNotDone();
    }

    @Test
    void waitingForAClassIsNoStall() {
        ClassLoader slow = new ClassLoader() {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                pause();
                return super.findClass(name);
            }
        };
        WatchedLock lock = new WatchedLock();
        lock.lock();
        try {
            assertThatThrownBy(() -> slow.loadClass("Missing")).isInstanceOf(ClassNotFoundException.class);
        } finally {
            lock.unlock();
        }

        assertThat(stalls).noneMatch(stall -> stall.toString().contains("findClass"));

        assertThat(bug).isNotDone();
    }

    @Test
    void waitingUntilAnotherThreadHasInitializedAClassIsNoStall() throws Exception {
        CompletableFuture<Void> other = OwnThread.run(SlowClass::use);
        INITIALIZING.await();
        WatchedLock lock = new WatchedLock();
        lock.lock();
        try {
            SlowClass.use();
        } finally {
            lock.unlock();
        }

        other.get();
        assertThat(stalls).isEmpty();
        assertThat(bug).isNotDone();
    }

    private static final class SlowClass {
        static {
            INITIALIZING.countDown();
            pause();
        }

        static void use() {}
    }

    private void whileTheLoopWaitsForMyLock(Runnable task) {
        ReentrantLock lock = new ReentrantLock();
        lock.lock();
        try {
            loop.execute(() -> {
                ThreadActivity.begins();
                lock.lock();
                try {
                    ThreadActivity.begins();
                } finally {
                    lock.unlock();
                }
            });
            task.run();
        } finally {
            lock.unlock();
        }
    }

    private void onLoop(Runnable task) {
        var unused = loop.submit(() -> {
                    ThreadActivity.begins();
                    task.run();
                })
                .syncUninterruptibly();
    }

    private void workUntilFound() {
        while (stalls.isEmpty() || !bug.isDone()) {
            Thread.onSpinWait();
        }
    }

    private static void workFor(long ms) {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (System.nanoTime() < until) {
            Thread.onSpinWait();
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(200);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
