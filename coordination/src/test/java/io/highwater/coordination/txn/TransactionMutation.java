package io.highwater.coordination.txn;

import io.highwater.storage.producer.ProducerStates;
import io.highwater.storage.producer.VerificationGuards;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongFunction;

/** Wrong rules that a careless change could introduce. Each is an edit of the source of the right rule. */
enum TransactionMutation {
    /** A partition that does not answer counts as one that has the marker. */
    DOES_NOT_REPEAT_MARKERS(
            MarkerSender.class,
            "errors.getOrDefault(partition, Errors.NETWORK_EXCEPTION)",
            "errors.getOrDefault(partition, Errors.NONE)"),
    /** A partition that was expected, and then written, gets no marker. */
    FORGETS_THAT_AN_EXPECTED_PARTITION_WAS_ADDED(
            ExpectedPartitions.class, "added.forEach(known.partitions::remove);", ""),
    /** The markers of a former coordinator may not be written. */
    A_NEW_COORDINATOR_SENDS_NO_MARKERS(TransactionShard.class, "                decided.put(id, state);", ""),
    A_NEW_COORDINATOR_ABORTS_WHAT_IS_PREPARED(
            TransactionShard.class, "decided.put(id, state);", "overdue.put(id, aborted(state));"),
    REPLAY_FORGETS_PREPARE_COMMIT(
            TransactionShard.class,
            "} else {\n            transactions.put(",
            "} else if (((TransactionLogValue) value.message()).transactionStatus() != 2) {\n"
                    + "            transactions.put("),
    SENDS_MARKERS_BEFORE_THE_DECISION_IS_COMMITTED(
            TransactionShard.class,
            "committed.thenRun(() -> prepared.",
            "CompletableFuture.completedFuture(null).thenRun(() -> prepared."),
    /** The client may go on after its transaction was aborted. */
    A_TIMEOUT_KEEPS_THE_EPOCH(
            TransactionShard.class,
            "                TransactionResult.ABORT,\n                state.producer().next(),",
            "                TransactionResult.ABORT,\n                state.producer(),"),
    /** The coordinator may lead no more, and not know that another one has aborted the transaction. */
    CONFIRMS_AN_END_WITHOUT_A_RECORD(
            TransactionShard.class,
            "return append(id, state.confirmed(now()), ProducerAnswer.of(Errors.NONE));",
            "return answer(ProducerAnswer.of(Errors.NONE));"),
    BEGINS_BEFORE_THE_LAST_ONE_IS_COMPLETE(
            TransactionState.class,
            "return status().isPrepared() ? Errors.CONCURRENT_TRANSACTIONS : Errors.NONE;",
            "return Errors.NONE;"),
    REFUSES_THE_NEW_PRODUCER_ID_UNTIL_THE_MARKERS_ARE_WRITTEN(
            TransactionState.class, "if (isNext(producer)) {", "if (false) {"),
    A_NEW_COORDINATOR_FENCES_A_REPEATED_REQUEST(
            TransactionShard.class, "renewals.replay(id, (TransactionLogValue) value.message());", ""),
    ACCEPTS_MARKERS_OF_FORMER_COORDINATORS(
            "ProducerRules", "marker.coordinatorEpoch() < state.coordinatorEpoch", "false"),
    ACCEPTS_LATE_MARKERS("ProducerRules", "if (old && !(bumping && isRepeat(state, marker))) {", "if (false) {"),
    /** Records that are sent again are written again. */
    ACCEPTS_ANY_SEQUENCE(
            "ProducerRules",
            "if (same != null) {",
            "if (false) {",
            "if (batch.baseSequence() != expected) {",
            "if (false) {"),
    /** Old clients add partitions themselves, so that nobody else has to ask. */
    SKIPS_VERIFICATION(
            ProducerStates.class,
            "return isNeeded ? guards",
            "return isNeeded && adds ? guards",
            "return isFirst && ",
            "return isFirst && guard != VerificationGuards.NONE && "),
    KEEPS_GUARDS_WHEN_A_TRANSACTION_ENDS(VerificationGuards.class, "return isForNext ? guard : null;", "return guard;"),
    READS_UP_TO_THE_NEWEST_OPEN_TRANSACTION(
            ProducerStates.class,
            "long first = open.isEmpty() ? ALL_STABLE : open.firstKey();",
            "long first = open.isEmpty() ? ALL_STABLE : open.lastKey();"),
    READS_BEFORE_THE_MARKER_IS_COMMITTED(
            ProducerStates.class,
            "firstUnstableOffset = uncommitted.isEmpty() ? first",
            "firstUnstableOffset = true ? first");

    private final Class<?> rules;

    @SuppressWarnings("ImmutableEnumChecker") // never changed
    private final String[] edits;

    /** @param edits pairs of old text and new text */
    TransactionMutation(Class<?> rules, String... edits) {
        this.rules = rules;
        this.edits = edits;
    }

    /** @param rules name of a class beside {@link ProducerStates} that is visible only there */
    TransactionMutation(String rules, String... edits) {
        this(hidden(rules), edits);
    }

    private static Class<?> hidden(String rules) {
        try {
            return Class.forName(ProducerStates.class.getPackageName() + "." + rules);
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private String source() throws IOException {
        String module = rules.getPackage() == ProducerStates.class.getPackage() ? "../storage" : ".";
        String text = Files.readString(
                Path.of(module, "src/main/java", rules.getName().replace('.', '/') + ".java"));
        for (int i = 0; i < edits.length; i += 2) {
            if (text.indexOf(edits[i]) == -1 || text.indexOf(edits[i]) != text.lastIndexOf(edits[i])) {
                throw new IllegalStateException(this + " looks for this once in " + rules + ": " + edits[i]);
            }
            text = text.replace(edits[i], edits[i + 1]);
        }
        return text;
    }

    /**
     * The first of this many seeds that fails, -1 if none does.
     *
     * @param directory an empty one
     */
    @SuppressWarnings("unchecked")
    long caughtBy(int seeds, Path directory) throws IOException, ReflectiveOperationException {
        try (ChangedRules changed = new ChangedRules(directory, rules, source())) {
            LongFunction<String> trial = (LongFunction<String>) changed.loadClass(TransactionSeedRun.class.getName())
                    .getDeclaredConstructor()
                    .newInstance();
            for (long seed = 0; seed < seeds; seed++) {
                if (!trial.apply(seed).isEmpty()) {
                    return seed;
                }
            }
            return -1;
        }
    }
}
