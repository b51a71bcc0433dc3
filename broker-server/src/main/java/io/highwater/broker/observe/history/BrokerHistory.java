package io.highwater.broker.observe.history;

import io.highwater.broker.metrics.WriteTimes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One broker's answer to a {@link HistoryQuery}, the oldest first. Its times mean something only as distances from
 * {@code nowMs}, so the clocks of brokers need not agree.
 *
 * @param leftOut whether a limit may have kept values of the topic or group out
 * @param moreMarks whether marks of this hour were dropped
 */
public record BrokerHistory(
        long nowMs,
        List<Sample> samples,
        List<Lag> lags,
        List<Mark> marks,
        List<Election> elections,
        boolean leftOut,
        boolean moreMarks) {
    /**
     * The state at one time, and what has happened since the previous sample.
     *
     * @param rates null if they are not known
     * @param writes null if there were none
     */
    public record Sample(
            long atMs, Metadata metadata, @Nullable Rates rates, WriteTimes.@Nullable Quantiles writes) {}

    /**
     * The cluster at an offset of the metadata log.
     *
     * @param controller -1 if none is active
     * @param running the brokers that are not fenced
     * @param partitions null if the metadata may be out of date
     */
    public record Metadata(
            long offset,
            int controller,
            List<Integer> running,
            @Nullable PartitionCounts partitions) {}

    /** Per second. */
    public record Rates(float recordsIn, float bytesIn, float bytesOut) {
        static final Rates ZERO = new Rates(0, 0, 0);
    }

    /** Of a group in all its partitions. */
    public record Lag(long atMs, long records) {}

    /**
     * A controller has been elected. It may be the one that was active before.
     *
     * @param afterOffset of the metadata log; the broker has seen all later changes after the election
     */
    public record Election(long atMs, int controller, int epoch, long afterOffset) {}

    /**
     * An event. Brokers that have seen the same one report overlapping offsets.
     *
     * @param number a broker's id; for {@link #ELECTIONS}, how many partitions got another leader
     * @param afterOffset of the metadata log, exclusive
     * @param lastOffset inclusive
     */
    public record Mark(long atMs, String kind, int number, long afterOffset, long lastOffset) {
        public static final String FENCED = "FENCED";
        public static final String UNFENCED = "UNFENCED";
        public static final String ELECTIONS = "ELECTIONS";
        public static final String CONTROLLER = "CONTROLLER";
        public static final String NO_CONTROLLER = "NO_CONTROLLER";
        public static final String PAUSED = "PAUSED";
    }
}
