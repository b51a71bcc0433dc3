package io.highwater.broker.observe.history;

import io.highwater.broker.observe.history.BrokerHistory.Election;
import io.highwater.broker.observe.history.BrokerHistory.Lag;
import io.highwater.broker.observe.history.BrokerHistory.Mark;
import io.highwater.broker.observe.history.BrokerHistory.Rates;
import io.highwater.broker.observe.history.BrokerHistory.Sample;
import io.highwater.scheduling.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** Keeps the last hour of one broker. Its limits hold it below 8 MiB, whatever topics and groups there are. Any thread. */
public final class History {
    public static final long KEPT_MS = 3_600_000;
    public static final long STEP_MS = 10_000;
    public static final int MAX_TOPICS = 500;
    public static final int MAX_GROUPS = 500;
    public static final int MAX_MARKS = 500;

    private static final int MAX_SAMPLES = (int) (KEPT_MS / STEP_MS) + 1;

    /** The wall clock may gain so much between two readings without a sleep. */
    private static final long MAX_DRIFT_MS = 2_000;

    private final Clock clock;
    private final Deque<Stored> samples = new ArrayDeque<>();
    private final Deque<GroupLags> lags = new ArrayDeque<>();
    private final Deque<Mark> marks = new ArrayDeque<>();
    private final Deque<Election> elections = new ArrayDeque<>();
    private long droppedMarkAtMs = Long.MIN_VALUE;
    private long wallAheadMs;
    private long sleptMs;
    private long wokeAtMs = Long.MIN_VALUE;

    private record Stored(Sample sample, TopicRates topics) {}

    /** Empty. */
    public History(Clock clock) {
        this.clock = clock;
        wallAheadMs = clock.wallMs() - clock.monotonicMs();
    }

    /** Monotonic time that also counts the machine's sleep, which shows only as a leap of the wall clock. */
    synchronized long nowMs() {
        long monotonicMs = clock.monotonicMs();
        long leapMs = clock.wallMs() - monotonicMs - wallAheadMs;
        wallAheadMs += leapMs;
        if (leapMs > MAX_DRIFT_MS) {
            sleptMs += leapMs;
            wokeAtMs = monotonicMs + sleptMs;
        }
        return monotonicMs + sleptMs;
    }

    /** When the last sleep was noticed. */
    synchronized long wokeAtMs() {
        return wokeAtMs;
    }

    synchronized void add(Sample sample, TopicRates topics) {
        if (samples.size() == MAX_SAMPLES) {
            samples.removeFirst();
        }
        samples.addLast(new Stored(sample, topics));
    }

    synchronized void add(Mark mark) {
        if (marks.size() == MAX_MARKS) {
            droppedMarkAtMs = Math.max(droppedMarkAtMs, marks.removeFirst().atMs());
        }
        marks.addLast(mark);
    }

    synchronized void add(Election election) {
        if (elections.size() == MAX_MARKS) {
            droppedMarkAtMs = Math.max(droppedMarkAtMs, elections.removeFirst().atMs());
        }
        elections.addLast(election);
    }

    /**
     * Adds the present lags of this coordinator's groups.
     *
     * @param hasMore whether a limit has kept some from being measured
     */
    public synchronized void addLags(Map<String, Long> byGroup, boolean hasMore) {
        long nowMs = nowMs();
        while (lags.size() == MAX_SAMPLES || (!lags.isEmpty() && lags.getFirst().atMs < nowMs - KEPT_MS)) {
            lags.removeFirst();
        }
        lags.addLast(new GroupLags(nowMs, byGroup, hasMore));
    }

    /** Throws {@link IllegalArgumentException} if the topic id is malformed. */
    public synchronized BrokerHistory answer(HistoryQuery query) {
        long nowMs = nowMs();
        long fromMs = nowMs - KEPT_MS;
        Uuid topicId = query.topicId() == null ? null : Uuid.fromString(query.topicId());
        boolean isLeftOut = false;
        List<Sample> found = new ArrayList<>();
        for (Stored each : samples) {
            Sample all = each.sample;
            if (all.atMs() >= fromMs) {
                Rates rates = topicId == null || all.rates() == null ? all.rates() : each.topics.of(topicId);
                isLeftOut |= rates == null && all.rates() != null;
                found.add(new Sample(all.atMs(), all.metadata(), rates, all.writes()));
            }
        }
        List<Lag> ofGroup = new ArrayList<>();
        if (query.group() != null) {
            long key = GroupLags.keyOf(query.group());
            for (GroupLags each : lags) {
                long lag = each.of(key);
                isLeftOut |= lag < 0 && each.isCut;
                if (lag >= 0 && each.atMs >= fromMs) {
                    ofGroup.add(new Lag(each.atMs, lag));
                }
            }
        }
        List<Mark> recent = marks.stream().filter(each -> each.atMs() >= fromMs).toList();
        List<Election> elected =
                elections.stream().filter(each -> each.atMs() >= fromMs).toList();
        return new BrokerHistory(nowMs, found, ofGroup, recent, elected, isLeftOut, droppedMarkAtMs >= fromMs);
    }
}
