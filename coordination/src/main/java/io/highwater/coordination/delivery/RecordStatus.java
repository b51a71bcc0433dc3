package io.highwater.coordination.delivery;

/**
 * All that is known about a record. Consecutive offsets with an equal status are kept as one range.
 *
 * @param member that holds it; empty unless it is acquired
 * @param deadlineMs when its lock runs out; 0 unless it is acquired
 * @param groupSize how many records came back together with it the first time; 0 before that
 * @param rejected whether a member has rejected it
 * @param version of the last change that must be stored; 0 if there was none since the load
 */
record RecordStatus(
        RecordState state,
        int deliveryCount,
        String member,
        long deadlineMs,
        long groupSize,
        boolean rejected,
        long version) {
    static final RecordStatus NEW = new RecordStatus(RecordState.AVAILABLE, 0, "", 0, 0, false, 0);

    RecordStatus acquiredBy(String newMember, long newDeadlineMs) {
        return new RecordStatus(
                RecordState.ACQUIRED, deliveryCount + 1, newMember, newDeadlineMs, groupSize, false, version);
    }

    RecordStatus renewed(long newDeadlineMs) {
        return new RecordStatus(state, deliveryCount, member, newDeadlineMs, groupSize, rejected, version);
    }

    RecordStatus released(long togetherWith, long newVersion) {
        long size = groupSize == 0 ? togetherWith : groupSize;
        return new RecordStatus(RecordState.AVAILABLE, deliveryCount, "", 0, size, false, newVersion);
    }

    /** It is never delivered again. */
    RecordStatus ended(RecordState newState, boolean byRejection, long newVersion) {
        return new RecordStatus(newState, deliveryCount, "", 0, 0, byRejection, newVersion);
    }

    boolean isHeldBy(String asked) {
        return state == RecordState.ACQUIRED && member.equals(asked);
    }
}
