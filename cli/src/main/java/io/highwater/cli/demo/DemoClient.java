package io.highwater.cli.demo;

import java.util.concurrent.ExecutionException;

/** One application of the demo. Used by one thread. */
interface DemoClient extends AutoCloseable {
    /**
     * Does the work of one second. After an exception, the client is closed and replaced.
     *
     * @return whether it has written or committed anything
     */
    boolean step(long nowMs) throws ExecutionException, InterruptedException;

    @Override
    void close();
}
