package io.highwater.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex.Piece;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PiecesInTheHeapTest {
    private static final int MAX_PIECES = 2_000;

    @Test
    void onlyTheLatestIndexOfEachUploadIsRead() {
        assertThat(ReusablePieces.latestOfEachUpload(Stream.of(
                        "id.a.1.index", "id.a.1.0000009.index", "id.a.2.0000010.index", "id.a.2.0000009.index")))
                .containsExactly("id.a.2.0000010.index", "id.a.1.index");
    }

    @Test
    void tooManyEndTheBackupWithThatReason() throws IOException {
        UploadPace pace = pace();
        pace.onPieces(MAX_PIECES);

        assertThatThrownBy(() -> pace.onPieces(1)).hasMessageContainingAll("its heap is too small", "2001 or more");
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 200_000, 300_000, 1_000_000})
    void aYearOfHourlyBackupsFits(int bytesPerHour) throws IOException {
        List<Piece> pieces = new ArrayList<>();
        for (long hour = 0; hour < 365 * 24; hour++) {
            UploadPace pace = pace();
            pace.onPieces(pieces.size());
            List<Piece> reused = ReusablePieces.withoutRunsOfSmall(pieces, pace.hasManyPieces());

            pieces = new ArrayList<>();
            for (Piece piece : reused) {
                upload(pieces, piece.from());
                pieces.add(piece);
            }
            upload(pieces, (hour + 1) * bytesPerHour);
        }

        assertThat(pieces).hasSizeLessThanOrEqualTo(MAX_PIECES);
    }

    /** Each offset is one byte. */
    private static void upload(List<Piece> pieces, long end) {
        long from = pieces.isEmpty() ? 0 : pieces.get(pieces.size() - 1).to();
        for (; from < end; from += BackupStore.OBJECT_BYTES) {
            int size = (int) Math.min(BackupStore.OBJECT_BYTES, end - from);
            pieces.add(new Piece(from, from + size, 0, new Extent("", 0, size, 0)));
        }
    }

    private static UploadPace pace() {
        return new UploadPace(() -> 0, (24 << 20) + 200L * MAX_PIECES, () -> {}, new AtomicLong(), Clock.SYSTEM);
    }
}
