package io.highwater.broker.backup.store;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Complete backups of which each continues the one before it. A new history takes a tag of its own, but under release
 * 0.5 several could follow each other with one tag.
 *
 * @param name the id of its first backup, which may have expired
 * @param backups oldest first; at least one
 * @param before the last backup of an earlier history with the same tag; null if there is none
 */
public record BackupHistory(
        BackupId name, List<BackupId> backups, @Nullable BackupId before) {
    /** The last of its backups. */
    public BackupId newest() {
        return backups.get(backups.size() - 1);
    }
}
