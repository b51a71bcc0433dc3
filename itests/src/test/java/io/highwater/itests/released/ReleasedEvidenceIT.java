package io.highwater.itests.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.StoppedLogs;
import io.highwater.tiering.store.StoreProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * From 0.4 on, releases store segment sizes and claims. Clients never see them, and a node that cannot read them writes
 * them anew. So each test causes a fault that only such a file can show.
 */
@Tag("long")
@Tag("portable")
class ReleasedEvidenceIT {
    @TempDir
    Path directory;

    @TempDir
    Path store;

    static List<Arguments> directories() throws IOException {
        List<Arguments> all = new ArrayList<>();
        for (Release release : Release.all()) {
            if (release.hasDrain()) {
                Release.ENDS.forEach(end -> all.add(Arguments.of(release, end)));
            }
        }
        return all;
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("directories")
    void segmentSizesShowThatACompactedSegmentHasLostItsRecords(Release release, String end) throws IOException {
        Archives.unpack(release.file(end + ".zip"), directory);
        Path log = directory.resolve("prices-0");
        Path sizes = log.resolve(".highwater-segments.deleted");
        long firstSegment = Long.parseLong(Files.readAllLines(sizes).get(2).split(" ", 2)[0]);
        String name = String.format(Locale.ROOT, "%020d", firstSegment);
        assertThat(StoppedLogs.damageOf(log)).isEmpty();

        for (String suffix : List.of(".log", ".index", ".timeindex")) {
            Files.write(log.resolve(name + suffix), new byte[0]);
        }

        assertThat(StoppedLogs.damageOf(log)).anyMatch(damage -> damage.segmentBaseOffset() == firstSegment);
        Files.delete(sizes);
        assertThat(StoppedLogs.damageOf(log)).as("without the sizes").isEmpty();
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("directories")
    void claimsShowThatAnotherBrokerHasUsedTheStore(Release release, String end) throws IOException {
        Archives.unpack(release.file(end + ".zip"), directory);
        QueueAndTier.unpackStore(release, end, store);
        Map<String, String> settings = new HashMap<>(QueueAndTier.settings(store));
        settings.put("log.dirs", directory.toString());
        assertThat(StoreProbe.run(settings, 1, Duration.ofMinutes(2))).isEmpty();

        Path claim = QueueAndTier.claim(store);
        long later = QueueAndTier.countOf(claim) + Duration.ofDays(1).toMillis();
        Files.writeString(claim, Files.readString(claim).replaceFirst(" \\d+ ", " " + later + " "));

        assertThat(StoreProbe.run(settings, 1, Duration.ofMinutes(2)).orElseThrow())
                .contains("this broker is a copy");
    }
}
