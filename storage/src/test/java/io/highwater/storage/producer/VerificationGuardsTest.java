package io.highwater.storage.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first record of a transaction in a partition, through {@link ProducerStates}. */
class VerificationGuardsTest {
    private static final long PRODUCER = 7;
    private static final long EXPIRATION_MS = 1_000;
    private static final boolean ADDS = true;
    private static final boolean ONLY_VERIFIES = false;

    @TempDir
    Path directory;

    private ProducerStates states;
    private long nextOffset;

    @BeforeEach
    void open() throws IOException {
        states = ProducerStates.open(directory, EXPIRATION_MS);
    }

    @Test
    void onlyTheFirstRecordOfATransactionNeedsAGuard() {
        assertThat(write(0, 0, VerificationGuards.NONE)).isEqualTo(Errors.INVALID_TXN_STATE);

        assertThat(write(0, 0, begin(0, 0, ADDS))).isEqualTo(Errors.NONE);

        assertThat(begin(0, 1, ADDS)).isEqualTo(VerificationGuards.NONE);
        assertThat(write(0, 1, VerificationGuards.NONE)).isEqualTo(Errors.NONE);
    }

    @Test
    void refusedQuestionsLeaveFewGuardsAndTakeNoneFromAnotherQuestion() {
        for (long invented = 100; invented < 100 + VerificationGuards.MAX_KEPT_UNUSED; invented++) {
            states.endVerification(invented, states.beginVerification(invented, (short) 0, 0, ADDS, 0));
        }
        long refused = begin(0, 0, ADDS);
        states.endVerification(PRODUCER, refused);
        assertThat(write(0, 0, refused)).isEqualTo(Errors.INVALID_TXN_STATE);

        long verified = begin(0, 0, ADDS);
        states.endVerification(PRODUCER, begin(0, 1, ADDS));
        assertThat(write(0, 0, verified)).isEqualTo(Errors.NONE);
    }

    @Test
    void aProducerThatIsOnlyKnownFromMarkersCanBeForgotten() {
        end(0);
        assertThat(List.of(states.knows(PRODUCER), states.hasRecordsOf(PRODUCER)))
                .containsExactly(true, false);
        states.removeThoseWithoutRecords();
        assertThat(states.knows(PRODUCER)).isFalse();

        end(0);
        assertThat(write(1, 0, begin(1, 0, ADDS))).isEqualTo(Errors.NONE);
        end(2);
        states.removeThoseWithoutRecords();
        assertThat(states.hasRecordsOf(PRODUCER)).isTrue();
    }

    @Test
    void aRecordThatComesAfterTheEndOfItsTransactionIsRefused() {
        long guard = begin(0, 0, ONLY_VERIFIES);
        end(0);

        assertThat(write(0, 0, guard)).isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(states.firstUnstableOffset()).isEqualTo(ProducerStates.ALL_STABLE);
    }

    /** The marker has the epoch of the next transaction, whose first record may be on its way already. */
    @Test
    void theNextTransactionOfANewClientOutlivesTheEndOfTheLast() {
        write(0, 0, begin(0, 0, ADDS));
        long next = begin(1, 0, ADDS);
        end(1);

        assertThat(write(1, 0, next)).isEqualTo(Errors.NONE);
    }

    @Test
    void aFencedProducerNeedsNoQuestionAndIsRefused() {
        write(3, 0, begin(3, 0, ADDS));

        assertThat(begin(2, 0, ADDS)).isEqualTo(VerificationGuards.NONE);
        assertThat(write(2, 0, VerificationGuards.NONE)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
    }

    /** The batch before it was refused, and comes again. */
    @Test
    void aTransactionDoesNotBeginWithItsSecondBatch() {
        states.advanceEndOffset(100);
        long guard = begin(0, 0, ONLY_VERIFIES);
        begin(0, 5, ONLY_VERIFIES);

        assertThat(write(0, 5, guard)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(write(0, 0, guard)).isEqualTo(Errors.NONE);
    }

    @Test
    void guardsExpireLikeProducers() {
        long guard = begin(0, 0, ADDS);

        states.removeExpired(EXPIRATION_MS);

        assertThat(write(0, 0, guard)).isEqualTo(Errors.INVALID_TXN_STATE);
    }

    private long begin(int epoch, int sequence, boolean adds) {
        return states.beginVerification(PRODUCER, (short) epoch, sequence, adds, 0);
    }

    private Errors write(int epoch, int sequence, long guard) {
        ProducerBatch batch =
                new ProducerBatch(PRODUCER, (short) epoch, sequence, sequence, nextOffset, nextOffset, 0, true);
        ProducerCheckResult result = states.checkClient(batch, guard);
        if (!result.isRefused()) {
            states.appended(batch);
            states.advanceEndOffset(++nextOffset);
        }
        return result.error();
    }

    private void end(int epoch) {
        states.ended(new TransactionMarker(PRODUCER, (short) epoch, 0, false, nextOffset, 0));
        states.onHighWatermark(++nextOffset);
        states.advanceEndOffset(nextOffset);
    }
}
