package io.highwater.broker.metrics.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.OwnThread;
import io.netty.channel.DefaultEventLoop;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class StallWatchTest {
    private static final CountDownLatch INITIALIZING = new CountDownLatch(1);

    private final List<Stall> stalls = new CopyOnWriteArrayList<>();
    private final DefaultEventLoop loop = new DefaultEventLoop();
    private final CompletableFuture<Stall> bug = new CompletableFuture<>();
    private final CompletableFuture<Stall> bugWithCpu = new CompletableFuture<>();
    private Runnable stopWatching;
    private Runnable stopWatchingForBugs;
    private Runnable stopWatchingForCpu;

    @BeforeEach
    void watch() {
        onLoop(() -> ThreadActivity.isEventLoop(loop, loop::pendingTasks));
        stopWatching = StallWatch.watch(ofThisTest(stalls::add));
        stopWatchingForBugs = StallWatch.watchForBugs(false, ofThisTest(bug::complete));
        stopWatchingForCpu = StallWatch.watchForBugs(true, ofThisTest(bugWithCpu::complete));
    }

    /** The watch sees the whole JVM, also event loops that earlier tests have left. */
    private Consumer<Stall> ofThisTest(Consumer<Stall> listener) {
        String loopName = loop.threadProperties().name();
        return stall -> {
            if (stall.thread().equals(loopName) || stall.stack().toString().contains("StallWatchTest")) {
                listener.accept(stall);
            }
        };
    }

    @AfterEach
    void endWatching() {
        stopWatching.run();
        stopWatchingForBugs.run();
        stopWatchingForCpu.run();
        var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        FailTestOnStall.forget();
    }

    @Test
    void longWorkOnAnEventLoopIsAStallAndABugOnlyIfCpuTimeCounts() {
        onLoop(this::workUntilFound);

        Stall stall = stalls.get(0);
        assertThat(stall.kind()).isEqualTo(Stall.Kind.EVENT_LOOP);
        assertThat(stall.busyMs()).isGreaterThanOrEqualTo(StallWatch.LIMIT_MS);
        assertThat(stall.toString()).contains("StallWatchTest.workUntilFound");
        assertThat(bugWithCpu.join().toString()).contains("StallWatchTest.workUntilFound");
        assertThat(bug).isNotDone();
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

    @ParameterizedTest
    @ValueSource(strings = {"Thread.sleep", "Object.wait", "Thread.join", "Semaphore.acquire", "NioSocketImpl.accept"})
    void aBlockingCallOnAnEventLoopIsABug(String call) throws Exception {
        Thread test = Thread.currentThread();
        Thread loopThread = loop.submit(Thread::currentThread).get();
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var unused = loop.submit(() -> {
                ThreadActivity.begins();
                switch (call) {
                    case "Thread.sleep" -> Thread.sleep(Duration.ofHours(1));
                    case "Object.wait" -> waitForever(new Object());
                    case "Thread.join" -> test.join();
                    case "Semaphore.acquire" -> new Semaphore(0).acquire();
                    default -> socket.accept().close();
                }
                return null;
            });
            try {
                assertThat(bug.get().toString()).contains(call);
            } finally {
                loopThread.interrupt();
            }
        }
    }

    /** Opening a named pipe waits for its other end, as opening a file waits for a disk that hangs. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void openingAFileOnAnEventLoopIsABug(@TempDir Path directory) throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        var unused = loop.submit(() -> {
            ThreadActivity.begins();
            FileChannel.open(pipe).close();
            return null;
        });

        assertThat(bug.get().toString()).contains("FileChannel.open");
        Files.newOutputStream(pipe).close();
    }

    /** A holder that computes stands for one that has lost its processor. */
    @ParameterizedTest
    @EnumSource
    void waitingForALockWhoseHolderDoesNotBlockIsAStallButNoBug(Locking locking) {
        whileTheLoopWaitsForMyLock(locking, () -> {
            while (stalls.isEmpty()) {
                Thread.onSpinWait();
            }
            workFor(100);
        });

        assertThat(stalls.get(0).kind()).isEqualTo(Stall.Kind.EVENT_LOOP);
        assertThat(bug).isNotDone();
    }

    @ParameterizedTest
    @EnumSource
    void waitingForALockWhoseHolderBlocksIsABug(Locking locking) {
        whileTheLoopWaitsForMyLock(locking, bug::join);

        assertThat(bug.join().toString()).contains("CompletableFuture.join");
    }

    @Test
    void waitingForALockToLoadAClassIsNoBugEvenIfItsHolderBlocks() throws Exception {
        ClassLoader loader = new ClassLoader() {};
        Thread loopThread = loop.submit(Thread::currentThread).get();
        synchronized (loader) {
            var unused = loop.submit(() -> {
                ThreadActivity.begins();
                return loader.loadClass("java.lang.String");
            });
            do {
                pause();
            } while (loopThread.getState() != Thread.State.BLOCKED);
            pause();
        }

        assertThat(bug).isNotDone();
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
    @Tag("measure")
    void manyShortTasksAreNoStall() {
        for (int i = 0; i < 60; i++) {
            loop.execute(() -> workFor(3));
        }
        onLoop(() -> {});

        assertThat(bugWithCpu).isNotDone();
    }

    @Test
    @Tag("measure")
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

        assertThat(bugWithCpu).isNotDone();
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

    enum Locking {
        MONITOR,
        LOCK,
        TIMED_LOCK;

        void run(ReentrantLock lock, Runnable task) {
            if (this == MONITOR) {
                inMonitorOf(lock, task);
                return;
            }
            if (this == LOCK) {
                lock.lock();
            } else {
                assertThatCode(() -> lock.tryLock(1, TimeUnit.HOURS)).doesNotThrowAnyException();
            }
            try {
                task.run();
            } finally {
                lock.unlock();
            }
        }

        private static void inMonitorOf(Object monitor, Runnable task) {
            synchronized (monitor) {
                task.run();
            }
        }
    }

    private void whileTheLoopWaitsForMyLock(Locking locking, Runnable task) {
        ReentrantLock lock = new ReentrantLock();
        locking.run(lock, () -> {
            loop.execute(() -> {
                ThreadActivity.begins();
                locking.run(lock, ThreadActivity::begins);
            });
            task.run();
        });
    }

    private static void waitForever(Object monitor) throws InterruptedException {
        synchronized (monitor) {
            while (true) {
                monitor.wait();
            }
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
        while (stalls.isEmpty() || !bugWithCpu.isDone()) {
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
