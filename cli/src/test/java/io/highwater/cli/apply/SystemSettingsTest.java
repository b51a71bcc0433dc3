package io.highwater.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.cli.backup.restore.RestorePlan;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SystemSettingsTest {
    @Test
    void aTopicOfARestoredClusterHasItsOriginalSettings() {
        for (Map<String, String> original : List.of(
                Map.<String, String>of(),
                Map.of("retention.ms", "-1", "flush.ms", "5"),
                Map.of("retention.bytes", "7", "remote.storage.enable", "true"),
                Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "9"))) {
            BackupCatalog.Topic saved = new BackupCatalog.Topic("t", "id", original, List.of());

            assertThat(SystemSettings.without(RestorePlan.settingsOf(saved), saved))
                    .isEqualTo(original);
        }
    }
}
