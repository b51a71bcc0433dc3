package io.highwater.broker.metrics.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnTimeTest {
    private static final long MS = 1_000_000;

    private final OwnTime time = new OwnTime();

    @ParameterizedTest
    @CsvSource({
        "sun.nio.ch.FileChannelImpl, force, D, 0, 100",
        "sun.nio.fs.UnixNativeDispatcher, open0, D, 0, 100",
        "java.io.RandomAccessFile, open, D, 0, 100",
        "java.net.Inet6AddressImpl, lookupAllHostAddr, S, 0, 100",
        "java.lang.Object, wait, S, 0, 100",
        "java.util.zip.Inflater, inflateBytesBytes, R, 7, 70",
        "java.lang.Object, wait, R, 0, 0",
        "java.util.zip.Inflater, inflateBytesBytes, T, 0, 0",
        "java.util.zip.Inflater, inflateBytesBytes, D, 0, 0",
        "sun.nio.ch.FileDispatcherImpl, pwrite0, D, 0, 0",
        "sun.nio.ch.FileDispatcherImpl, pwrite0, R, 10, 0",
        "java.lang.Thread, start0, S, 0, 0"
    })
    void onlyBlockingCallsAndComputingCount(String type, String method, char state, long cpuMs, long expectedMs) {
        int nativeMethod = -2;
        CallKind call = CallKind.of(List.of(new StackTraceElement(type, method, null, nativeMethod)));

        for (int i = 0; i < 10; i++) {
            time.add(call, new SystemState(state, 0), cpuMs * MS);
        }

        assertThat(time.ms(0)).isEqualTo(expectedMs);
    }

    /** The thread sleeps for a garbage collection, a page or a lock, or its event loop has no task. */
    @ParameterizedTest
    @CsvSource({
        "java.util.HashMap.get, S",
        "java.util.HashMap.get, D",
        "java.util.HashMap.get, R",
        "java.util.concurrent.locks.LockSupport.park java.util.concurrent.locks.StampedLock.tryReadLock, S",
        "java.util.concurrent.locks.LockSupport.park io.netty.util.concurrent.SingleThreadEventExecutor.takeTask, S",
        "java.io.RandomAccessFile.open java.lang.ClassLoader.loadClass, D"
    })
    void aDelayOfTheMachineIsNoBlockingCall(String methods, char state) {
        List<StackTraceElement> stack = Stream.of(methods.split(" "))
                .map(method -> method.split("[.](?=\\w+$)", 2))
                .map(names -> new StackTraceElement(names[0], names[1], null, 1))
                .toList();

        time.add(CallKind.of(stack), new SystemState(state, 0), 10 * MS);

        assertThat(time.blockedMs()).isZero();
    }

    @Test
    void aPauseThatIsBookedAsCpuTimeCountsForOneInterval() {
        time.add(CallKind.COMPUTING, SystemState.RUNNING, 5_000 * MS);

        assertThat(time.ms(0)).isEqualTo(StallWatch.SHORT_INTERVAL_MS);
    }

    @Test
    void pageFaultsDoNotCount() {
        time.add(CallKind.COMPUTING, SystemState.parse("7 (a) b) R 1 7 7 0 -1 64 100 0 3 0 12 4"), 0);
        time.add(CallKind.COMPUTING, SystemState.parse("7 (a) b) R 1 7 7 0 -1 64 101 0 3 0 12 4"), 10 * MS);
        time.add(CallKind.COMPUTING, SystemState.parse("7 (a) b) R 1 7 7 0 -1 64 101 0 4 0 12 4"), 10 * MS);

        assertThat(time.ms(0)).isZero();
    }

    @Test
    void aColdJvmExcusesCpuTimeButNoBlockingCall() {
        time.add(CallKind.COMPUTING, SystemState.RUNNING, 7 * MS);
        time.add(CallKind.BLOCKING, SystemState.SLEEPING, 0);

        assertThat(time.ms(1_000 * MS)).isEqualTo(StallWatch.SHORT_INTERVAL_MS);
    }
}
