package io.highwater.broker.observe.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.ReplicaState;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.storage.compaction.DirtyRange;
import io.highwater.storage.log.LogAges;
import io.highwater.storage.log.LogSettings;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log with the offsets 0 to 99 in 3 MiB. Its first record is 100 s old. */
class CleanupSentencesTest {
    private static final long NOW_MS = 1_000_000;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retention.ms=-1        |  50 | true  | no record is deleted for its age
            cleanup.policy=compact |  50 | true  | retention.ms and retention.bytes do not apply
            retention.ms=110000    |  50 | false | a-0 can be deleted in 60 s.
            retention.ms=110000    |  50 | true  | in 60 s, if nothing more is written.
            retention.ms=60000     |  50 | false | theirs has newer records. It can be deleted in 10 s. A new segment
            retention.ms=60000     |  50 | true  | after segment.ms (7 days), or at segment.bytes (1.0 GiB)
            retention.ms=10000     |  50 | true  | due for deletion. The broker checks that every 5 min
            retention.ms=10000     | -50 | true  | lies 50 s in the future
            """)
    void theAgeOfTheFirstSegmentDecides(String setting, long idleSeconds, boolean isActive, String expected) {
        var first = new LogAges.FirstSegment(NOW_MS - idleSeconds * 1_000, 1, isActive);

        assertThat(sentences(setting, first, 100).retention(NOW_MS - 100_000).text())
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "4, 3, a-0 has 3.0 MiB.",
        "1, 3, segment.bytes (1.0 GiB).",
        "2, 2, segment.bytes (1.0 GiB).",
        "2, 1, (log.retention.check.interval.ms)."
    })
    void aSegmentStaysUntilTheRestReachesTheLimit(int limitMib, int firstMib, String end) {
        var first = new LogAges.FirstSegment(NOW_MS, firstMib << 20, firstMib == 3);

        assertThat(Objects.requireNonNull(sentences("retention.bytes=" + (limitMib << 20), first, 100)
                                .sizeLimit())
                        .text())
                .endsWith(end);
    }

    @ParameterizedTest
    @CsvSource({
        "40, 0, 100, leaves the active segment alone",
        "80, 300, 100, waits for the cleaner",
        "80, 25, 100, is 0.20 of its closed segments",
        "80, 0, 50, from offset 50 on are not committed",
        "80, 0, 100, min.compaction.lag.ms"
    })
    void compactionNamesWhatItWaitsFor(long activeOffset, long dirtyBytes, long stableOffset, String expected) {
        CleanupSentences sentences =
                sentences("cleanup.policy=compact", new LogAges.FirstSegment(NOW_MS, 1, false), stableOffset);
        DirtyRange dirty = new DirtyRange(40, 40, 100, dirtyBytes, 0);

        assertThat(sentences.compaction(dirty, activeOffset, null).text()).contains("From offset 40 on", expected);
        assertThat(sentences.compaction(dirty, activeOffset, "it is off").text())
                .endsWith(": it is off.");
    }

    private static CleanupSentences sentences(String setting, LogAges.FirstSegment first, long stableOffset) {
        String[] pair = setting.split("=", 2);
        return new CleanupSentences(
                new ReplicaState(
                        "a", 0, 1, 0, 0, 100, stableOffset, 100, -1, new ReplicaState.LogSize(3 << 20, 0, 1, 0), null),
                LogSettings.of(TopicDefinition.SETTINGS, Map.of(pair[0], pair[1])),
                new LogAges(NOW_MS, first, false, null),
                false,
                300_000,
                NOW_MS);
    }
}
