package io.highwater.benchmark.fleet;

/** What a client asks after ApiVersions, one request at a time. It sees only the sizes of the responses. */
interface ReplayedClient {
    ReplayedRequest nextRequest();

    /** Returns false if no right response has this size. */
    boolean onResponse(int sizeBytes);

    boolean isDone();
}
