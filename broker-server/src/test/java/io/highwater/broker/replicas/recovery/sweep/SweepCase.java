package io.highwater.broker.replicas.recovery.sweep;

import java.util.List;

/**
 * One point in the product of the sweep's dimensions.
 *
 * @param number also the seed of what no dimension fixes: the history, the batch, the bit, the order of starts
 * @param active whether a file of the active segment is damaged, or one of a rolled segment
 * @param nextLeader is elected after the damage, before the scrub finds it
 */
record SweepCase(
        long number,
        LogKind kind,
        Fault fault,
        boolean active,
        Moment moment,
        Victims victims,
        int nextLeader,
        Circumstance circumstance) {
    private static final List<Fault> FAULTS = Fault.all();

    /** All points, also those that make no sense. */
    static final long COUNT = (long) LogKind.values().length
            * FAULTS.size()
            * 2
            * Moment.values().length
            * Victims.values().length
            * 3
            * Circumstance.values().length;

    /** A prime that does not divide {@link #COUNT}: each run of numbers is spread over all dimensions, and repeats no point. */
    private static final long STRIDE = 1_000_003;

    /** When the files are damaged. */
    enum Moment {
        RUNNING,
        STOPPED,
        ALL_STOPPED,
        KILLED,
        ALL_KILLED
    }

    /** Whose files are damaged. Broker 1 leads at that time. */
    enum Victims {
        LEADER(1),
        FOLLOWER(2),
        LEADER_AND_FOLLOWER(1, 2),
        FOLLOWERS(2, 3),
        /** Each in another batch. */
        ALL(1, 2, 3);

        @SuppressWarnings("ImmutableEnumChecker") // List.of
        final List<Integer> ids;

        Victims(Integer... ids) {
            this.ids = List.of(ids);
        }
    }

    /** What else is wrong. */
    enum Circumstance {
        NOTHING,
        /** Broker 3 is stopped while the damage is found, so no in-sync replica can be spared. */
        THIRD_IS_ABSENT,
        /** The victim cannot repair for a while, and is preferred as leader. */
        REPAIR_WAITS,
        /** Broker 3 has missed a compaction for longer than delete.retention.ms, and alone has the damaged batch. */
        THIRD_WAS_AWAY
    }

    static SweepCase of(long number) {
        long[] rest = {number % COUNT * STRIDE % COUNT};
        return new SweepCase(
                number,
                pick(rest, List.of(LogKind.values())),
                pick(rest, FAULTS),
                pick(rest, List.of(true, false)),
                pick(rest, List.of(Moment.values())),
                pick(rest, List.of(Victims.values())),
                pick(rest, SimulatedController.NODES),
                pick(rest, List.of(Circumstance.values())));
    }

    /** Whether each record keeps a good copy, and the dimensions fit together. */
    boolean makesSense() {
        boolean isOfSegment =
                Fault.OF_SEGMENT.contains(fault.file()) || fault.file().equals(Fault.SEGMENTS);
        return (active || isOfSegment)
                && (victims != Victims.ALL || fault.hitsOneBatch())
                && switch (circumstance) {
                    case NOTHING -> true;
                    case THIRD_IS_ABSENT -> victims.ids.size() == 1 && nextLeader != 3;
                    case REPAIR_WAITS -> victims.ids.equals(List.of(nextLeader));
                    case THIRD_WAS_AWAY ->
                        kind == LogKind.COMPACTED
                                && victims == Victims.LEADER_AND_FOLLOWER
                                && fault.hitsOneBatch()
                                && !active
                                && nextLeader != 3;
                };
    }

    private static <T> T pick(long[] rest, List<T> values) {
        T value = values.get((int) (rest[0] % values.size()));
        rest[0] /= values.size();
        return value;
    }

    @Override
    public String toString() {
        return "case %d: %s log, %s of %s segment, %s, on %s, then %d leads, %s"
                .formatted(
                        number,
                        kind,
                        fault,
                        active ? "the active" : "a rolled",
                        moment,
                        victims,
                        nextLeader,
                        circumstance);
    }
}
