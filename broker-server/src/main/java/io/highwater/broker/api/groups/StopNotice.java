package io.highwater.broker.api.groups;

import io.highwater.scheduling.Clock;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;

/**
 * Decides how long a stopping broker stays in the metadata after its groups have moved. librdkafka hangs in
 * {@code send_offsets_to_transaction} if its coordinator leaves the metadata before it has answered NOT_COORDINATOR.
 * Kafka stays for 2 s, so a broker that has such clients does that too. Any thread.
 */
public final class StopNotice {
    private static final long NOTICE_MS = 2_000;

    /** A client that commits less often would seldom do so during the notice. */
    private static final long RECENT_MS = 60_000;

    private final Clock clock;
    private volatile long neededUntilMs;

    public StopNotice(Clock clock) {
        this.clock = clock;
        neededUntilMs = clock.monotonicMs();
    }

    /** Clients of the newer transaction protocol do not need the notice. */
    void onTxnOffsetCommit(short version) {
        if (version <= TxnOffsetCommitRequest.LAST_STABLE_VERSION_BEFORE_TRANSACTION_V2) {
            neededUntilMs = clock.monotonicMs() + RECENT_MS;
        }
    }

    /** 0 if no client needs it. */
    public long durationMs() {
        return clock.monotonicMs() < neededUntilMs ? NOTICE_MS : 0;
    }
}
