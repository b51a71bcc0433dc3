package io.highwater.controlplane.quorum;

/** The end of a metadata log. The order is that of elections: the epoch of the last record counts first. */
record LogEnd(int epoch, long offset) {
    static final LogEnd EMPTY = new LogEnd(0, 0);

    boolean isBefore(LogEnd other) {
        return epoch != other.epoch ? epoch < other.epoch : offset < other.offset;
    }

    /**
     * Whether records are missing of a log that was flushed up to there. An epoch alone is no record: release 0.6 has
     * stored one that was begun without any.
     */
    boolean lacksRecordsOf(LogEnd flushed) {
        return isBefore(flushed) && offset != flushed.offset;
    }

    @Override
    public String toString() {
        return "offset " + offset + " in epoch " + epoch;
    }
}
