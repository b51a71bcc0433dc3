package io.highwater.tiering;

import static io.highwater.tiering.LoneLeader.SEGMENT_BYTES;
import static io.highwater.tiering.RunningTiering.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.tiering.access.Activity;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuotasTest {
    @Test
    void copiesWaitForTheirQuotaAndThatIsNoProblem(@TempDir Path directory) throws Exception {
        try (RunningTiering broker = new RunningTiering(directory)) {
            broker.copyBytesPerSecond = 1;
            broker.writeToStore(1);
            long looks = broker.looksOfCopiers.get();
            broker.leader.write(2);
            await(() -> broker.looksOfCopiers.get() > looks + 1);
            assertThat(broker.store.copied).hasSize(1);

            broker.advance(Duration.ofSeconds(SEGMENT_BYTES));

            await(() -> broker.leader.retain() == 2);
            assertThat(broker.store.copied).hasSize(2);
            assertThat(broker.events).isEmpty();
        }
    }

    @Test
    void aReaderAboveTheQuotaGetsOnlyWhatIsDownloadedAlready(@TempDir Path directory) throws Exception {
        try (RunningTiering broker = new RunningTiering(directory)) {
            broker.fetchBytesPerSecond = 1;
            broker.awaitRound();
            broker.writeToStore(2);
            assertThat(broker.bytesAt(1)).isEqualTo(SEGMENT_BYTES);
            long calls = broker.tiering.total().requests(Activity.FETCH);

            broker.advance(Duration.ofSeconds(30));
            assertThat(broker.bytesAt(1)).isEqualTo(SEGMENT_BYTES);
            broker.advance(Duration.ofSeconds(SEGMENT_BYTES - 32));
            assertThat(broker.bytesAt(0)).isZero();
            assertThat(broker.tiering.total().requests(Activity.FETCH)).isEqualTo(calls);

            broker.advance(Duration.ofSeconds(1));
            assertThat(broker.bytesAt(0)).isEqualTo(SEGMENT_BYTES);
            assertThat(broker.events).isEmpty();
        }
    }
}
