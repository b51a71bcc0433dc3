package io.highwater.broker.peer;

import io.highwater.broker.inspection.RemovalMarkField;
import io.highwater.replication.EpochEnd;
import io.highwater.replication.LeaderAnswer;
import io.highwater.replication.Refusal;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Converts responses of the leader for the rules of {@code replication}. */
public final class LeaderAnswers {
    private LeaderAnswers() {}

    public static LeaderAnswer of(PartitionData data) {
        Errors error = Errors.forCode(data.errorCode());
        if (error != Errors.NONE) {
            return LeaderAnswer.refused(refusal(error));
        }
        int epoch = data.divergingEpoch().epoch();
        EpochEnd diverging =
                epoch < 0 ? null : new EpochEnd(epoch, data.divergingEpoch().endOffset());
        return new LeaderAnswer(
                null, data.highWatermark(), data.logStartOffset(), diverging, RemovalMarkField.read(data));
    }

    public static MemoryRecords records(PartitionData data) {
        return data.records() instanceof MemoryRecords records ? records : MemoryRecords.EMPTY;
    }

    /** After any other error the follower tries again later. */
    private static Refusal refusal(Errors error) {
        return switch (error) {
            case OFFSET_OUT_OF_RANGE -> Refusal.OFFSET_OUT_OF_RANGE;
            case OFFSET_MOVED_TO_TIERED_STORAGE -> Refusal.MOVED_TO_TIER;
            case FENCED_LEADER_EPOCH -> Refusal.FENCED_EPOCH;
            case UNKNOWN_LEADER_EPOCH -> Refusal.UNKNOWN_EPOCH;
            default -> Refusal.NOT_LEADER;
        };
    }
}
