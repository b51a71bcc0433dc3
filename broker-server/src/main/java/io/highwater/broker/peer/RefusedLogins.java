package io.highwater.broker.peer;

import io.highwater.broker.inspection.Condition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;

/** The brokers that have refused the last login of this one. Connections that are open may still work. Any thread. */
public final class RefusedLogins {
    /** A follower tries again much sooner. Without a new attempt, nobody knows whether the refusal still holds. */
    static final long REMEMBERED_MS = 30_000;

    private final Map<Integer, Long> refusedAtMs = new ConcurrentSkipListMap<>();
    private final LongSupplier nowMs;

    RefusedLogins(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    void onLogin(int brokerId, boolean isAccepted) {
        if (isAccepted) {
            refusedAtMs.remove(brokerId);
        } else {
            refusedAtMs.put(brokerId, nowMs.getAsLong());
        }
    }

    /** Their ids, ascending. */
    public List<Integer> brokers() {
        refusedAtMs.values().removeIf(atMs -> nowMs.getAsLong() - atMs >= REMEMBERED_MS);
        return List.copyOf(refusedAtMs.keySet());
    }

    /** One for each of the {@link #brokers}. */
    public List<Condition> conditions() {
        return brokers().stream().map(Condition::loginRefusedBy).toList();
    }
}
