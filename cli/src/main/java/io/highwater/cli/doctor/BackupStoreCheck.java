package io.highwater.cli.doctor;

import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.tiering.store.StoreProbe;
import java.util.Optional;
import java.util.function.Consumer;

/** Tries the store of backups, which a start does not need. */
public final class BackupStoreCheck {
    private BackupStoreCheck() {}

    /** Whether this node uses one. */
    public static boolean appliesTo(BrokerConfig config) {
        return config.isBroker() && !addressOf(config).isBlank();
    }

    /** Returns what is wrong, as one sentence. */
    public static Optional<String> run(BrokerConfig config, Consumer<String> warnings) {
        return StoreProbe.runForBackups(
                        addressOf(config),
                        BackupStore.optionsOf(config),
                        BackupStore.usageFileOf(config),
                        TieredStoreCheck.LIMIT,
                        reason -> warnings.accept("old backups may not expire: " + reason))
                .map(BackupStore::withOwnSettings);
    }

    private static String addressOf(BrokerConfig config) {
        return config.fromFile().getOrDefault(BackupStore.SETTING, "");
    }
}
