package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.producer.ProducerStates;
import io.highwater.storage.segment.OpenSegments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogReaderTest {
    @TempDir
    Path directory;

    @Test
    void anOffsetWhoseSegmentIsDeletedDuringTheReadIsOutOfRange() throws IOException {
        LogFixture fixture = new LogFixture(directory);
        LogSettings settings = TestLogSettings.of(fixture.config);
        LogFiles files = new LogFiles(LogFixture.PARTITION, directory, fixture, fixture.openSegments);
        SegmentList segments = new SegmentList();
        segments.add(files.create(5, settings, LogFixture.NOW));
        long startWhenTheReadBegan = 0;
        LogState state = new LogState(
                new LogOpenOptions(
                        directory,
                        LogFixture.PARTITION,
                        settings,
                        0,
                        0,
                        0,
                        0,
                        Integer.MAX_VALUE,
                        true,
                        1_000,
                        new OpenSegments(1),
                        LogOpenOptions.RecoveryProgress.NONE,
                        LogOpenOptions.Aside.NONE),
                files,
                LeaderEpochHistory.open(directory),
                ProducerStates.open(directory, 1_000),
                new LoadedLog(
                        segments, startWhenTheReadBegan, 9, 9, KnownDamage.open(directory, List.of()), false, false));

        assertThat(new PartitionLog(state).read(3, 1_000, 9, true)).isNull();

        segments.active().close();
    }
}
