package io.highwater.tiering.store;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.GuardedCall;
import io.highwater.scheduling.ThreadPool;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;

/**
 * Gives calls of the SDK a time limit, and ends them on an interrupt. The JDK's sockets ignore interrupts and have no
 * limit for writing, so a call runs on a thread of its own while the caller waits. The limit starts again
 * whenever bytes are sent or received, so that it suits every size.
 */
final class S3Calls implements AutoCloseable {
    /** Also counts calls that were given up and have not ended yet. More are refused. */
    static final int MAX_CALLS = 128;

    private static final int MAX_UPLOAD_FACTOR = 16;
    private static final long PATIENT_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Duration limit;
    /** Times the limit that an upload gets. It holds for {@link #PATIENT_NANOS} after it was last raised. */
    private int uploadFactor = 1;

    private long raisedNanos;
    private final ThreadPool threads = new ThreadPool("highwater-s3", MAX_CALLS, 0);

    S3Calls(Duration limit) {
        this.limit = limit;
    }

    /** @throws ExecutionException with what the call has thrown */
    <T> T run(Callable<T> work) throws IOException, ExecutionException {
        return run(work, limit);
    }

    /**
     * The same for an upload. Its last megabytes wait in the buffers of sockets, where their progress cannot be seen. So
     * after one has timed out, the next ones get twice the time.
     */
    <T> T upload(Callable<T> work) throws IOException, ExecutionException {
        int factor = uploadFactor();
        try {
            return run(work, limit.multipliedBy(factor));
        } catch (IOException e) {
            if (e.getCause() instanceof TimeoutException) {
                raiseUploadFactor(2 * factor);
            }
            throw e;
        }
    }

    private synchronized int uploadFactor() {
        return Clock.SYSTEM.nanos() - raisedNanos < PATIENT_NANOS ? uploadFactor : 1;
    }

    private synchronized void raiseUploadFactor(int factor) {
        uploadFactor = Math.min(MAX_UPLOAD_FACTOR, Math.max(factor, uploadFactor()));
        raisedNanos = Clock.SYSTEM.nanos();
    }

    private <T> T run(Callable<T> work, Duration maxSilence) throws IOException, ExecutionException {
        GuardedCall<T> call = start(work);
        try {
            return call.await(maxSilence.toMillis());
        } catch (TimeoutException e) {
            throw new IOException("timed out after " + maxSilence.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            call.giveUp();
        }
    }

    /**
     * The same client, whose requests end when their call is given up.
     *
     * @param forUploads has no time limit of its own for the response
     */
    static SdkHttpClient abortable(SdkHttpClient client, SdkHttpClient forUploads) {
        return new SdkHttpClient() {
            @Override
            public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
                ExecutableHttpRequest prepared = (request.httpRequest().method() == SdkHttpMethod.PUT
                                ? forUploads
                                : client)
                        .prepareRequest(request);
                GuardedCall.current().abortBy(prepared::abort);
                return prepared;
            }

            @Override
            public String clientName() {
                return client.clientName();
            }

            @Override
            public void close() {
                client.close();
                forUploads.close();
            }
        };
    }

    /** The same bytes; reading them is progress of the current call. */
    static InputStream asProgress(InputStream bytes) {
        GuardedCall<?> call = GuardedCall.current();
        return new FilterInputStream(bytes) {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                call.onProgress();
                return in.read(into, offset, length);
            }
        };
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private <T> GuardedCall<T> start(Callable<T> work) throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
        }
        try {
            return GuardedCall.start(threads, Clock.SYSTEM, work);
        } catch (RejectedExecutionException e) {
            throw new IOException(threads.isShutdown() ? "the store is closed" : MAX_CALLS + " calls are waiting", e);
        }
    }
}
