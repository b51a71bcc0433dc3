package io.highwater.itests.lifecycle;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Records that were sent to one log, in order. */
final class SentRecords {
    private final ExpectedLog log;
    private final Map<SentRecord, Future<RecordMetadata>> answers;
    private final boolean durable;

    /** @param durable whether acknowledged records must not be lost */
    SentRecords(ExpectedLog log, Map<SentRecord, Future<RecordMetadata>> answers, boolean durable) {
        this.log = log;
        this.answers = answers;
        this.durable = durable;
    }

    /**
     * Waits until all are acknowledged. Fails if one is refused, or if those of an idempotent producer are not in
     * order.
     */
    void awaitAcknowledgements() throws InterruptedException {
        long last = -1;
        for (Map.Entry<SentRecord, Future<RecordMetadata>> one : answers.entrySet()) {
            SentRecord record = one.getKey();
            try {
                long offset = ClientFutures.of(one.getValue()).offset();
                if (!durable) {
                    continue;
                }
                log.onAcknowledged(offset, record);
                if (offset <= last && !record.mayRepeat()) {
                    throw new AssertionError("%s: %s was acknowledged at %d, behind one at %d"
                            .formatted(log.name(), record.id(), offset, last));
                }
                last = offset;
            } catch (ExecutionException e) {
                throw new AssertionError(
                        "%s: %s was not acknowledged".formatted(log.name(), record.id()), e.getCause());
            }
        }
    }
}
