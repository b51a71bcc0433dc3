package io.highwater.controlplane.controller;

import io.highwater.controlplane.image.MetadataFeed;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.mutable.BoundedListTooLongException;

/**
 * Refuses changes that are too large for the metadata log or its snapshots, before the controller applies them. Kafka's
 * controller would resign when the log refuses them. Any thread.
 */
final class BoundedWrites {
    /** The library's limit for what is written atomically. */
    private static final int MAX_RECORDS = 10_000;

    /** Less the header of the batch. */
    private static final int MAX_BATCH_BYTES = KafkaRaftClient.MAX_BATCH_SIZE_BYTES - 100;

    /** So that every batch of a snapshot fits. */
    private static final int MAX_RECORD_BYTES = MAX_BATCH_BYTES / MetadataFeed.SNAPSHOT_BATCH_RECORDS;

    private static final int RECORD_HEADER_BYTES = 16;

    private static final String LIMITS =
            "the change is too large for the metadata log: a text may have 32,767 bytes, one record such as a user or a token "
                    + (MAX_RECORD_BYTES >> 10) + " KiB, and all changes of a request 8 MiB in " + MAX_RECORDS
                    + " records";

    /** What the library makes of a {@link BoundedListTooLongException}. */
    private static final String LIBRARY_REFUSAL = "Unable to perform excessively large batch operation.";

    private BoundedWrites() {}

    /** The client for the controller. It throws the one exception after which that does not resign. */
    @SuppressWarnings("unchecked") // a proxy of the same interface
    static RaftClient<ApiMessageAndVersion> to(RaftClient<ApiMessageAndVersion> log) {
        return (RaftClient<ApiMessageAndVersion>) Proxy.newProxyInstance(
                RaftClient.class.getClassLoader(), new Class<?>[] {RaftClient.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("prepareAppend") && !fit((List<ApiMessageAndVersion>) arguments[1])) {
                        throw new BoundedListTooLongException(LIMITS);
                    }
                    try {
                        return method.invoke(log, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** The library counts the records of all other requests while it makes them. */
    static void checkCount(ApiMessage request) {
        if (request instanceof AlterUserScramCredentialsRequestData users
                && users.upsertions().size() + users.deletions().size() > MAX_RECORDS) {
            throw new PolicyViolationException(LIMITS);
        }
    }

    /** The same failure, but one that names the limits in place of the library's refusal. */
    static Throwable explained(Throwable failure) {
        return LIBRARY_REFUSAL.equals(failure.getMessage()) ? new PolicyViolationException(LIMITS) : failure;
    }

    private static boolean fit(List<ApiMessageAndVersion> records) {
        long batchBytes = 0;
        for (ApiMessageAndVersion record : records) {
            long bytes = RECORD_HEADER_BYTES + sizeOf(record);
            batchBytes += bytes;
            if (bytes > MAX_RECORD_BYTES || batchBytes > MAX_BATCH_BYTES) {
                return false;
            }
        }
        return true;
    }

    private static long sizeOf(ApiMessageAndVersion record) {
        try {
            return MetadataRecordSerde.INSTANCE.recordSize(record, new ObjectSerializationCache());
        } catch (ApiException e) {
            throw e; // such as a field that the version lacks
        } catch (RuntimeException textTooLong) {
            return Integer.MAX_VALUE;
        }
    }
}
