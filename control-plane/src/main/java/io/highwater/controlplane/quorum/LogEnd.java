package io.highwater.controlplane.quorum;

/** The end of a metadata log. The order is that of elections: the epoch of the last record counts first. */
record LogEnd(int epoch, long offset) {
    static final LogEnd EMPTY = new LogEnd(0, 0);

    boolean isBefore(LogEnd other) {
        return epoch != other.epoch ? epoch < other.epoch : offset < other.offset;
    }

    @Override
    public String toString() {
        return "offset " + offset + " in epoch " + epoch;
    }
}
