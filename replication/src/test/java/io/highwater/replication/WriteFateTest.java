package io.highwater.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A former leader has written {@link #OWN}. Its successor shares any beginning of that, and has gone on in epoch 5. */
class WriteFateTest {
    /** The leader epoch of each offset. */
    private static final List<Integer> OWN = List.of(0, 0, 2, 2, 3, 3);

    private static final int NEXT_EPOCH = 5;

    private record Log(List<Integer> epochs, long logStartOffset) implements ReplicaLog {
        @Override
        public long logEndOffset() {
            return epochs.size();
        }

        @Override
        public int latestEpoch() {
            return NEXT_EPOCH;
        }

        /** As in Kafka, deleted records take their epochs with them. */
        @Override
        public EpochEnd endOffsetFor(int epoch) {
            int end = epochs.size();
            while (end > logStartOffset && epochs.get(end - 1) > epoch) {
                end--;
            }
            return new EpochEnd(end == logStartOffset ? epoch : epochs.get(end - 1), end);
        }
    }

    private final Set<WriteFate> seen = EnumSet.noneOf(WriteFate.class);

    @Test
    void noAnswerIsWrongAndTheLastWriteGetsOneOnceAllIsCommitted() {
        for (int shared = 0; shared <= OWN.size(); shared++) {
            for (int added = 0; added <= OWN.size() + 1; added++) {
                List<Integer> epochs = new ArrayList<>(OWN.subList(0, shared));
                epochs.addAll(Collections.nCopies(added, NEXT_EPOCH));
                for (int highWatermark = 0; highWatermark <= epochs.size(); highWatermark++) {
                    for (int start = 0; start <= highWatermark; start++) {
                        checkAllWrites(new Log(epochs, start), shared, highWatermark);
                    }
                }
            }
        }
        assertThat(seen).containsExactlyInAnyOrder(WriteFate.values());
    }

    private void checkAllWrites(Log successor, int shared, int highWatermark) {
        for (int last = 1; last <= OWN.size(); last++) {
            EpochEnd asked = new EpochEnd(OWN.get(last - 1), last);
            LeaderAnswer answer = LeaderAnswer.to(last, asked.epoch(), successor, highWatermark);
            for (int end = 1; end <= last; end++) {
                WriteFate fate = WriteFate.of(new EpochEnd(OWN.get(end - 1), end), asked, answer);
                seen.add(fate);
                boolean isRight = switch (fate) {
                    case COMMITTED -> end <= shared && end <= highWatermark;
                    case DROPPED -> end > shared;
                    case UNKNOWABLE -> end <= successor.logStartOffset();
                    case PENDING -> end < last || (end <= shared && end > highWatermark);
                };
                assertThat(isRight)
                        .as("%s for the write up to %d, by %s, %s and %s", fate, end, successor, asked, answer)
                        .isTrue();
            }
        }
    }
}
