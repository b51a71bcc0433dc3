package io.highwater.cli.restore;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * Finds the transactions that have commit markers on both sides of a time. That happens where each leader has given its
 * marker its own time: with {@code LogAppendTime}, on Kafka, and before 0.10. A producer ends one transaction before it
 * writes the next, so only its last one before that time can be split. Keeps one entry for each producer. Any thread.
 */
final class SplitTransactions {
    /** The default of {@code transaction.max.timeout.ms}. An older timestamp does not tell when its record was sent. */
    private static final long MAX_RECORD_AGE_MS = TimeUnit.MINUTES.toMillis(15);

    /** A total order, because the logs are read in any order and each run must decide alike. */
    private static final BinaryOperator<TransactionPart> LATER =
            BinaryOperator.maxBy(Comparator.comparingInt(TransactionPart::markerEpoch)
                    .thenComparingLong(TransactionPart::markerMs)
                    .thenComparingLong(TransactionPart::newestRecordMs)
                    .thenComparingLong(TransactionPart::previousMarkerMs));

    private final Map<Long, TransactionPart> lastInTime = new HashMap<>();

    synchronized void onCommittedInTime(TransactionPart part) {
        lastInTime.merge(part.producerId(), part, LATER);
    }

    /**
     * Those of the parts that belong to a transaction which another log has committed in time. Parts with the same
     * marker time stay together.
     *
     * @param late of each log, the first part of each producer behind the time
     */
    synchronized Set<TransactionPart> among(List<TransactionPart> late) {
        return late.stream()
                .collect(Collectors.groupingBy(part -> List.of(part.producerId(), part.markerMs())))
                .values()
                .stream()
                .filter(parts -> parts.stream().allMatch(this::continuesLastInTime))
                .flatMap(List::stream)
                .collect(Collectors.toSet());
    }

    private boolean continuesLastInTime(TransactionPart late) {
        TransactionPart early = lastInTime.get(late.producerId());
        return early != null
                && early.markerEpoch() == late.markerEpoch()
                && (late.hasOwnEpoch() || wereOpenTogether(early, late));
    }

    /** Under the older protocol, transactions share an epoch, so only their times tell them apart. */
    private static boolean wereOpenTogether(TransactionPart early, TransactionPart late) {
        return late.newestRecordMs() < early.markerMs()
                && late.newestRecordMs() > early.markerMs() - MAX_RECORD_AGE_MS
                && late.previousMarkerMs() < early.markerMs()
                && late.previousMarkerMs() <= early.newestRecordMs()
                && early.previousMarkerMs() <= late.newestRecordMs();
    }
}
