package io.highwater.replication.health;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What other brokers have answered when this one asked whether they are well. For one thread. */
final class PeerHealth {
    /** Disks that stall together do not recover at the same moment, so a broker must have been well for so long. */
    private static final long WELL_MS = 1_000;

    /** An older answer says nothing. */
    private static final long HOLDS_MS = 750;

    private final Map<Integer, Run> answers = new HashMap<>();

    /** Equal answers without a gap. */
    private record Run(boolean isWell, long fromMs, long toMs) {}

    void onAnswer(int brokerId, boolean isWell, long askedAtMs) {
        Run known = answers.get(brokerId);
        long fromMs = known != null && known.isWell() == isWell && askedAtMs - known.toMs() <= HOLDS_MS
                ? known.fromMs()
                : askedAtMs;
        answers.put(brokerId, new Run(isWell, fromMs, askedAtMs));
    }

    void onNoAnswer(int brokerId) {
        answers.remove(brokerId);
    }

    boolean isAlive(int brokerId, long nowMs) {
        Run run = answers.get(brokerId);
        return run != null && nowMs - run.toMs() <= HOLDS_MS;
    }

    long countWell(List<Integer> brokers, long nowMs) {
        return brokers.stream().filter(id -> isWell(id, nowMs)).count();
    }

    private boolean isWell(int brokerId, long nowMs) {
        Run run = answers.get(brokerId);
        return run != null && run.isWell() && isAlive(brokerId, nowMs) && nowMs - run.fromMs() >= WELL_MS;
    }
}
