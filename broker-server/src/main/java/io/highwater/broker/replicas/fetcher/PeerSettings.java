package io.highwater.broker.replicas.fetcher;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.scheduling.Backoff;

/**
 * Settings for fetching from other brokers.
 *
 * @param nodeId the id of this broker
 * @param minBytes {@code replica.fetch.min.bytes}
 * @param waitMaxMs {@code replica.fetch.wait.max.ms}
 * @param partitionMaxBytes {@code replica.fetch.max.bytes}
 * @param responseMaxBytes {@code replica.fetch.response.max.bytes}
 * @param backoffMs {@code replica.fetch.backoff.ms}, the maximum wait after a failure
 * @param socketTimeoutMs {@code replica.socket.timeout.ms}, the maximum time for a connection or a response
 * @param receiveBufferBytes {@code replica.socket.receive.buffer.bytes}; -1: chosen by the operating system
 * @param maxBatchBytes the maximum size of a batch: that of a produce request
 */
public record PeerSettings(
        int nodeId,
        int minBytes,
        int waitMaxMs,
        int partitionMaxBytes,
        int responseMaxBytes,
        int backoffMs,
        int socketTimeoutMs,
        int receiveBufferBytes,
        int maxBatchBytes) {
    /** The maximum size of a response without its records: the fields of 100,000 partitions. */
    private static final int MAX_FIELDS_BYTES = 16 << 20;

    private static final int FIRST_BACKOFF_MS = 20;

    /** Reads the configuration. */
    public static PeerSettings of(BrokerConfig config) {
        return new PeerSettings(
                config.nodeId(),
                config.getInt("replica.fetch.min.bytes"),
                config.getInt("replica.fetch.wait.max.ms"),
                config.getInt("replica.fetch.max.bytes"),
                config.getInt("replica.fetch.response.max.bytes"),
                config.getInt("replica.fetch.backoff.ms"),
                config.getInt("replica.socket.timeout.ms"),
                config.getInt("replica.socket.receive.buffer.bytes"),
                config.getInt("socket.request.max.bytes"));
    }

    /** The waits after failures in a row. */
    Backoff backoff() {
        return new Backoff(FIRST_BACKOFF_MS, backoffMs);
    }

    /** The maximum size of a response, and so the memory that a connection may need. */
    int maxAnswerBytes() {
        return (int) Math.min(Integer.MAX_VALUE, (long) MAX_FIELDS_BYTES + Math.max(responseMaxBytes, maxBatchBytes));
    }
}
