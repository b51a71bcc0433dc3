package io.highwater.itests.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.observe.http.Json;
import io.highwater.console.view.PartitionReport;
import io.highwater.console.why.WhyReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A program that follows the user docs of the last release finds all that it uses. */
@Tag("long")
class ReleasedSurfaceIT {
    private static final String ONLY_ON_LINUX = "metric process_(\\w*memory_|threads).*";

    @TempDir
    Path directory;

    @Test
    void signaturesRemain() throws Exception {
        assertNoneIsGone(Surface.promised(Surface.SIGNATURES), Signatures.of(Build.current()));
    }

    @Test
    void commandsFlagsAndApiVersionsRemain() throws Exception {
        assertNoneIsGone(Surface.promised(Surface.COMMANDS), CommandLine.of(Build.current(), directory));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "some series come from /proc")
    void settingsRoutesFieldsAndMetricsRemain() throws Exception {
        Set<String> promised = Surface.promised(Surface.RUNNING);
        promised.removeIf(line -> !OS.LINUX.isCurrentOs() && line.matches(ONLY_ON_LINUX));
        promised.remove("field /api/why .gaps[] String"); // see below

        assertNoneIsGone(promised, RunningSurface.of(Build.current(), directory));
    }

    @Test
    @Tag("gate")
    void theRoutesAndFieldsOfTheTestKitRemain() throws Exception {
        assertNoneIsGone(Surface.promised(Surface.KIT_ROUTES), KitRoutes.of(Build.current(), directory));
    }

    @Test
    void theFieldsAndMetricsOfBackupsRemain(@TempDir Path archives) throws Exception {
        assertNoneIsGone(Surface.promised(Surface.BACKUPS), StoredBackups.record(Build.current(), archives, directory));
    }

    /** A running cluster shows these only for a moment. */
    @Test
    void theFieldsOfAPendingIsrChangeRemain() {
        assertThat(Json.write(new PartitionReport.PendingAlterPartition(List.of(1), 5)))
                .contains("\"isr\":[1]", "\"sinceMs\":5");
        assertThat(Json.write(new LeaderState.PendingIsr(List.of(1), 5)))
                .contains("\"inSyncReplicas\":[1]", "\"ageMs\":5");
    }

    /** A gap lasts only until the controller has fenced the silent broker. */
    @Test
    void theGapsOfWhyRemainSentences() {
        assertThat(Json.write(new WhyReport("", List.of(), List.of("a gap"), List.of())))
                .contains("\"gaps\":[\"a gap\"]");
    }

    private static void assertNoneIsGone(Set<String> promised, Set<String> offered) {
        List<String> gone =
                promised.stream().filter(line -> !offered.contains(line)).toList();
        assertThat(gone)
                .withFailMessage(
                        "Documented in the last release, but gone. Bring it back, or if users gain, put the upgrade step into"
                                + " CHANGELOG.md and delete the line:%n%s",
                        String.join("\n", gone))
                .isEmpty();
    }
}
