package io.highwater.broker.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupStoreTest {
    private static final Extent FILE = new Extent("", 0, 0, 0);

    @TempDir
    Path root;

    @Test
    void aLaterFormatIsRefusedAndStopsAnExpiry() throws IOException {
        try (BackupStore store = open(Map.of(BackupStore.SETTING, "file:" + root))) {
            for (int version : List.of(Manifest.VERSION, Manifest.VERSION + 1)) {
                String id = new BackupId(version, "00000000").toString();
                store.putManifest(new Manifest(
                        version, id, "c", null, 0, List.of(), 0, 0, 0, 0, FILE, FILE, List.of(), List.of()));
            }

            assertThatThrownBy(() -> BackupExpiry.run(
                            store, new BackupHistories(store).of(store.backups().first()), 1, false, line -> {}))
                    .hasMessageContaining("has format version 2, and this release reads up to 1");
            assertThat(store.backups()).hasSize(2);
        }
    }

    @Test
    void aClusterIdWithoutAFreeTagIsRefused() throws IOException {
        try (BackupStore store = open(Map.of(BackupStore.SETTING, "file:" + root))) {
            store.create();
            Path manifests = Files.createDirectories(root.resolve("backups"));
            for (String tag : BackupId.tagsOf("c").toList()) {
                Files.createFile(manifests.resolve(new BackupId(0, tag).toString()));
            }

            assertThatThrownBy(() -> new BackupHistories(store).freeTag("c"))
                    .hasMessageContaining("has 1000 histories");
        }
    }

    @Test
    void wrongSettingsAreNamedAsThoseOfBackups() {
        assertThatThrownBy(() -> open(Map.of(BackupStore.SETTING, "/backups")))
                .hasMessage("Invalid address of highwater.backup.store: it must be file:/path or s3://bucket/prefix");
        assertThatThrownBy(() -> open(Map.of(
                        BackupStore.SETTING, "s3://bucket", "highwater.backup.config.storage.aws.access.key.id", "k")))
                .hasMessageContaining("highwater.backup.config.storage.aws.secret.access.key");
    }

    @Test
    void optionsWithoutEffectAreNamed() throws IOException {
        String key = "highwater.backup.config.storage.s3.storage.class";
        Map<String, String> settings = Map.of(BackupStore.SETTING, "file:" + root, key, "STANDARD", key + "s", "x");

        assertThat(BrokerConfig.load(null, settings).warnings())
                .contains(
                        key + " is ignored; highwater.backup.store names no bucket",
                        key + "s is ignored; the backup store has no such setting, did you mean " + key + "?");
    }

    private static BackupStore open(Map<String, String> settings) throws IOException {
        return Objects.requireNonNull(BackupStore.open(BrokerConfig.load(null, settings), 1, null, Clock.SYSTEM));
    }
}
