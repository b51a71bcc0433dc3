package io.highwater.broker.metrics.watch;

import java.util.List;
import java.util.regex.Pattern;

/** What a thread is doing, judged by its stack trace. */
enum CallKind {
    /** Runs code of this process, or waits for a lock. */
    COMPUTING,
    /** A call that is made to wait: for time, another thread, the file system, a name server or a blocking socket. */
    BLOCKING,
    /** A call that event loops may make, and whose duration the machine decides: an append, a send, loading a class. */
    PERMITTED;

    private static final Pattern BLOCKING_CALLS = anyOf(
            "java.lang.Thread.sleep.*",
            "java.lang.Object.wait.*",
            "java.util.concurrent.locks.LockSupport.park.*",
            "java.lang.ProcessBuilder.start",
            "java.io.File(Input|Output)Stream.open",
            "java.io.RandomAccessFile.(open|setLength)",
            "java.io.FileDescriptor.sync",
            "java.io.(Unix|WinNT)FileSystem.*",
            "sun.nio.fs.*NativeDispatcher.*",
            "sun.nio.ch.FileChannelImpl.(force|truncate|lock)",
            "java.nio.MappedByteBuffer.(force|load)",
            "java.net.Inet[46]AddressImpl.(lookupAllHostAddr|getHostByAddr|getLocalHostName|isReachable)",
            "sun.nio.ch.NioSocketImpl.*");

    /** A lock parks its waiters, but only its holder decides for how long. */
    private static final Pattern LOCKS =
            anyOf("java.util.concurrent.locks.*Lock.(lock|readLock|writeLock|try(Read|Write)?Lock)(Interruptibly)?");

    /** These may block inside: loading a class, writing a log line, and an event loop that is idle or ends. */
    private static final Pattern PERMITTED_CALLS = anyOf(
            "java.lang.ClassLoader.*",
            ".*<clinit>",
            "java.io.PrintStream.*",
            "io.netty.util.concurrent.SingleThreadEventExecutor.(takeTask|confirmShutdown)");

    private static final Pattern SYSTEM_CALLS = anyOf(
            "sun.nio.ch.*", "java.io.*", "io.netty.channel.*", "jdk.internal.misc.Unsafe.*", "java.lang.Thread.*");

    static CallKind of(List<StackTraceElement> stack) {
        if (stack.isEmpty() || has(stack, PERMITTED_CALLS)) {
            return PERMITTED;
        }
        if (has(stack, BLOCKING_CALLS)) {
            return has(stack, LOCKS) ? COMPUTING : BLOCKING;
        }
        return stack.get(0).isNativeMethod() && has(stack.subList(0, 1), SYSTEM_CALLS) ? PERMITTED : COMPUTING;
    }

    private static boolean has(List<StackTraceElement> stack, Pattern methods) {
        return stack.stream()
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .anyMatch(methods.asMatchPredicate());
    }

    private static Pattern anyOf(String... methods) {
        return Pattern.compile(String.join("|", methods));
    }
}
