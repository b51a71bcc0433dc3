package io.highwater.broker.api;

import org.apache.kafka.common.message.OffsetCommitResponseData;

/** Tells whether the coordinator has refused a part of a commit. Hot. */
public final class CommitErrors {
    private CommitErrors() {}

    public static boolean isInAnyPartition(OffsetCommitResponseData response) {
        for (var topic : response.topics()) {
            for (var each : topic.partitions()) {
                if (each.errorCode() != 0) {
                    return true;
                }
            }
        }
        return false;
    }
}
