package io.highwater.broker.partition;

import io.highwater.storage.log.LogSettings;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.apache.kafka.common.protocol.Errors;

/** A leader's part of DeleteRecords: raises the log start, and waits until the followers have done so. Any thread. */
record RecordDeletion(PartitionLock lock, PublishedState state, PartitionServices services) {
    private static final short ACKS_LEADER = 1;

    /** See {@link LeaderSide#deleteRecords}. */
    Future<DeleteRecordsOutcome> delete(long beforeOffset, int timeoutMs, boolean ofAnyPolicy) {
        return lock.changeLog(refused(state.errorWithoutLog()), (log, role, nowMs) -> {
            Errors refusal = whyNot(role, log.settings(), beforeOffset, ofAnyPolicy);
            if (refusal != Errors.NONE) {
                return Changed.only(refused(refusal));
            }
            long newLogStart = beforeOffset == -1 ? state.highWatermark() : beforeOffset;
            Promise<DeleteRecordsOutcome> answer = Promise.promise();
            DelayedDelete delayed = new DelayedDelete(lock, services.metrics().waits(), newLogStart, answer);
            log.deleteBelow(
                    newLogStart,
                    ofAnyPolicy ? "the test kit cleared the topic" : "a client asked for it with DeleteRecords",
                    services.clock().wallMs());
            log.noteErasureBelow(newLogStart);
            services.deadlines().set(delayed, timeoutMs);
            role.delayed().add(delayed);
            return new Changed<>(answer.future(), role.onLogStartRaised(log));
        });
    }

    private Errors whyNot(ReplicaRole role, LogSettings settings, long beforeOffset, boolean ofAnyPolicy) {
        Errors error = role.asLeader().admit(ACKS_LEADER);
        if (error != Errors.NONE) {
            return error;
        }
        if (!ofAnyPolicy
                && settings.compaction().compact()
                && !settings.retention().delete()) {
            return Errors.POLICY_VIOLATION;
        }
        if (beforeOffset >= -1 && beforeOffset <= state.highWatermark()) {
            return Errors.NONE;
        }
        // A new leader does not know yet what its predecessor had committed: the client asks again.
        boolean mayBeCommitted =
                beforeOffset > 0 && beforeOffset <= state.role().epochStartOffset();
        return mayBeCommitted ? Errors.OFFSET_NOT_AVAILABLE : Errors.OFFSET_OUT_OF_RANGE;
    }

    private static Future<DeleteRecordsOutcome> refused(Errors error) {
        return Future.succeededFuture(DeleteRecordsOutcome.refused(error));
    }
}
