package io.highwater.broker.inspection.journal;

import static io.highwater.broker.inspection.journal.OffsetAnswer.EARLIEST;
import static io.highwater.broker.inspection.journal.OffsetAnswer.LATEST;
import static io.highwater.broker.inspection.journal.OffsetAnswers.KEPT_MS;
import static io.highwater.broker.inspection.journal.OffsetAnswers.MAX_CONNECTIONS;
import static io.highwater.broker.inspection.journal.OffsetAnswers.MAX_PARTITIONS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OffsetAnswersTest {
    private final OffsetAnswers answers = new OffsetAnswers();

    @Test
    void keepsTheFirstAnswerOfEachKindInAPartition() {
        answers.add("a", answer(1, EARLIEST, 0));
        answers.add("a", answer(2, EARLIEST, 1));
        answers.add("a", answer(3, EARLIEST, 0));
        answers.add("a", answer(4, LATEST, 0));

        assertThat(answers.recent(5)).extracting(OffsetAnswer::wallMs).containsExactlyInAnyOrder(1L, 2L, 4L);
    }

    @Test
    void aFullConnectionTakesNoNewPartitionAndLeavesOthersTheirRoom() {
        for (int partition = 0; partition <= MAX_PARTITIONS; partition++) {
            answers.add("tool", answer(1, EARLIEST, partition));
            answers.add("tool", answer(1, LATEST, partition));
        }
        answers.add("consumer", answer(2, LATEST, MAX_PARTITIONS));

        assertThat(answers.recent(3))
                .hasSize(2 * MAX_PARTITIONS + 1)
                .filteredOn(each -> each.partition() == MAX_PARTITIONS)
                .containsExactly(answer(2, LATEST, MAX_PARTITIONS));
    }

    @Test
    void forgetsTheOldestConnection() {
        for (int connection = 0; connection <= MAX_CONNECTIONS; connection++) {
            answers.add("c" + connection, answer(connection, LATEST, 0));
        }

        assertThat(answers.recent(0)).hasSize(MAX_CONNECTIONS).doesNotContain(answer(0, LATEST, 0));
    }

    @Test
    void forgetsAllAnswersAboutAPartitionWithItsFirst() {
        answers.add("a", answer(0, EARLIEST, 0));
        answers.add("a", answer(10, EARLIEST, 1));
        answers.add("a", answer(10, LATEST, 0));

        assertThat(answers.recent(KEPT_MS + 1)).containsExactly(answer(10, EARLIEST, 1));
    }

    private static OffsetAnswer answer(long wallMs, String kind, int partition) {
        return new OffsetAnswer(wallMs, kind, "", "orders", partition, 7, 0, "client", "127.0.0.1");
    }
}
