package io.highwater.scheduling;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Tells a node that one of its threads has met an {@link InternalError}. The JVM throws it if a mapped page cannot be
 * read or written, because its file was cut or its disk has failed or is full. The thread first goes on with wrong bytes,
 * and may get the error much later, in other code. So nobody knows what is left undone, and the node must stop.
 *
 * <p>Code that catches errors passes them to {@link #check}. Several nodes can share a JVM, so each thread knows the
 * listener of its node, and passes it on to the threads that it creates. Any thread.
 */
public final class FatalErrors {
    /** Causes can form a cycle. */
    private static final int MAX_CAUSES = 32;

    private static final InheritableThreadLocal<Listener> OF_THREAD = new InheritableThreadLocal<>();

    private FatalErrors() {}

    /** Stops a node. Called on the thread that has met the error, which may hold locks. */
    @FunctionalInterface
    public interface Listener {
        void onFatalError(String sentence, @Nullable Throwable cause);
    }

    /** This thread, and those that it creates, belong to a node until the result is run. */
    public static Runnable bindThread(Listener node) {
        Listener before = OF_THREAD.get();
        OF_THREAD.set(node);
        return before == null ? OF_THREAD::remove : () -> OF_THREAD.set(before);
    }

    static @Nullable Listener ofThread() {
        return OF_THREAD.get();
    }

    /** Stops the node of this thread if the failure or one of its causes is fatal. */
    public static void check(Throwable failure) {
        Listener node = OF_THREAD.get();
        if (node != null) {
            check(failure, node);
        }
    }

    /** As {@link #check(Throwable)}, for a thread whose node is known. */
    public static void check(Throwable failure, Listener node) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            if (cause instanceof InternalError) {
                node.onFatalError(
                        "thread " + Thread.currentThread().getName() + " has met an error of the JVM, which comes if"
                                + " an open file of a log was cut, or its disk has failed or has no space left",
                        cause);
                return;
            }
        }
    }

    /** For threads that do not catch errors. */
    public static void onUncaught(Thread thread, Throwable failure) {
        check(failure);
        LoggerFactory.getLogger(FatalErrors.class).error("thread {} has ended", thread.getName(), failure);
    }
}
