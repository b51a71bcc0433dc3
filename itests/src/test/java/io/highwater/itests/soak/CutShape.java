package io.highwater.itests.soak;

/**
 * Which nodes lose power, and whether the brokers flush each write or, by default, only transactions. Those that may lose
 * plain records come last.
 */
enum CutShape {
    ONE_OF_THREE_FLUSHED(3, 1, true),
    ALL_THREE_FLUSHED(3, 3, true),
    ONE_NODE_FLUSHED(1, 1, true),
    ONE_OF_THREE(3, 1, false),
    ALL_THREE(3, 3, false),
    ONE_NODE(1, 1, false);

    final int nodes;
    final int victims;
    final boolean flushes;

    CutShape(int nodes, int victims, boolean flushes) {
        this.nodes = nodes;
        this.victims = victims;
        this.flushes = flushes;
    }

    boolean mayLoseRecords() {
        return !flushes && victims == nodes;
    }
}
