package io.highwater.console.why;

import io.highwater.broker.inspection.journal.RefusalCounts;
import io.highwater.broker.inspection.journal.RefusalReport;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** How much a {@link RefusalReport} matters. Healthy clients meet many errors, and get over them by themselves. Pure. */
enum RefusalWeight {
    HIDDEN,
    NOTE,
    TROUBLE;

    /** Refusals are no trouble after a silence of twice the usual time between them, but within these limits. */
    private static final long MIN_SILENCE_MS = 15_000;

    private static final long MAX_SILENCE_MS = 60_000;

    /** A routine error is shown when one client has got it for so long, and so often. */
    static final long STEADY_MS = 10_000;

    private static final int STEADY_COUNT = 5;

    /** A topic that is created at its first use exists by then. */
    private static final long CREATION_MS = 2_000;

    private static final Map<String, Errors> ERRORS =
            Arrays.stream(Errors.values()).collect(Collectors.toMap(Errors::name, Function.identity()));

    /** Kafka does not call these retriable, but clients go on after them. */
    private static final Set<String> ROUTINE = Set.of(
            "REBALANCE_IN_PROGRESS",
            "UNKNOWN_MEMBER_ID",
            "ILLEGAL_GENERATION",
            "FENCED_MEMBER_EPOCH",
            "STALE_MEMBER_EPOCH",
            "OUT_OF_ORDER_SEQUENCE_NUMBER",
            "DUPLICATE_SEQUENCE_NUMBER",
            "UNKNOWN_PRODUCER_ID",
            "BROKER_NOT_AVAILABLE",
            "TOPIC_ALREADY_EXISTS",
            "NO_REASSIGNMENT_IN_PROGRESS",
            "LOGIN_EXPIRED");

    /** Worth knowing at once. They are trouble only if a client does not get over them. */
    private static final Set<String> NOTES = Set.of("OFFSET_OUT_OF_RANGE", "INVALID_RECORD_STATE");

    /** Somebody has asked for these, or they do not concern a client of Kafka. */
    private static final Set<String> NEVER_TROUBLE =
            Set.of("QUOTA_THROTTLED", "THROTTLING_QUOTA_EXCEEDED", "HTTP_ON_KAFKA_PORT");

    /** @param topicIsMissing whether it names a topic that does not exist now */
    static RefusalWeight of(RefusalReport refusal, boolean topicIsMissing) {
        String cause = refusal.cause();
        // By this name apply asks whether there is room for all partitions of its files, and expects the refusal.
        if (refusal.sender().clientId().equals("highwater-apply")
                && refusal.subject().topic().equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
            return HIDDEN;
        } else if (NEVER_TROUBLE.contains(cause)) {
            return NOTE;
        }
        boolean isSteady = refusal.steadyMs() >= STEADY_MS
                && refusal.count() >= STEADY_COUNT
                && refusal.lastAgoMs() <= RefusalCounts.PAUSE_MS;
        if (!isSteady && (NOTES.contains(cause) || isLostCommit(refusal))) {
            return NOTE;
        }
        boolean isNotCreated = topicIsMissing && refusal.firstAgoMs() >= CREATION_MS;
        if (!isSteady && !isNotCreated && isRoutine(refusal)) {
            return HIDDEN;
        }
        boolean hasAskedOnce = isNotCreated && refusal.count() == 1;
        boolean isPast = hasStopped(refusal) || refusal.lastAgoMs() > MAX_SILENCE_MS;
        return isPast || onlyLooks(refusal) || hasAskedOnce ? NOTE : TROUBLE;
    }

    /** A refusal that comes rarely is no trouble long before this is certain. */
    static boolean hasStopped(RefusalReport refusal) {
        return refusal.lastAgoMs() > Math.max(MIN_SILENCE_MS, 2 * usualGapMs(refusal));
    }

    private static long usualGapMs(RefusalReport refusal) {
        return (refusal.firstAgoMs() - refusal.lastAgoMs()) / Math.max(1, refusal.count() - 1);
    }

    /** Null if the cause is none of the errors that this release knows. */
    static @Nullable Errors errorOf(String cause) {
        return ERRORS.get(cause);
    }

    /** Tools ask for what may not exist, or for what they may not see, and no record depends on that. */
    private static boolean onlyLooks(RefusalReport refusal) {
        String api = refusal.api();
        return api.contains("Describe")
                || api.contains("Telemetry")
                // That is how copy and redrive ask for their rights, and they do without some.
                || (api.equals("Metadata") && refusal.sender().clientId().equals("highwater-copy"))
                || (api.startsWith("List") && !api.equals("ListOffsets"));
    }

    /** The consumer throws {@code CommitFailedException}, and its records are read again. */
    private static boolean isLostCommit(RefusalReport refusal) {
        return refusal.api().endsWith("OffsetCommit") && refusal.cause().equals("UNKNOWN_MEMBER_ID");
    }

    private static boolean isRoutine(RefusalReport refusal) {
        Errors error = errorOf(refusal.cause());
        if (error == Errors.GROUP_ID_NOT_FOUND) {
            return !refusal.api().endsWith("Heartbeat");
        }
        return ROUTINE.contains(refusal.cause())
                || (error != null
                        && error != Errors.CORRUPT_MESSAGE
                        && error.exception() instanceof RetriableException);
    }
}
