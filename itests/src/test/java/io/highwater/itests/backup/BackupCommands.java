package io.highwater.itests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The commands for backups, run in this JVM.
 *
 * @param store the settings that name the store, and its login
 */
public record BackupCommands(Map<String, String> store) {
    static BackupCommands ofBucket(String address, String keyId, String secretKey) {
        return new BackupCommands(Map.of(
                "highwater.backup.store", address,
                "highwater.backup.config.storage.aws.access.key.id", keyId,
                "highwater.backup.config.storage.aws.secret.access.key", secretKey));
    }

    /** Makes a backup, which must succeed, and returns its id. */
    public static String backUp(String servers, String... options) {
        return resultOf(tryBackup(servers, options)).getString("id");
    }

    static CommandRun tryBackup(String servers, String... options) {
        List<String> words = new ArrayList<>(List.of("backup", "--bootstrap-server", servers));
        words.addAll(List.of(options));
        return run(words);
    }

    /** Oldest first. */
    List<String> ids() {
        var backups = resultOf(onStore("backup", "list")).getJsonArray("backups");
        return IntStream.range(0, backups.size())
                .mapToObj(index -> backups.getJsonObject(index).getString("id"))
                .toList();
    }

    void verify(String id) {
        assertThat(resultOf(onStore("backup", "verify", id)).getJsonArray("faults"))
                .isEmpty();
    }

    void expire(int keep) {
        resultOf(onStore("backup", "expire", "--keep", Integer.toString(keep)));
    }

    static CommandRun run(List<String> words) {
        List<String> all = new ArrayList<>(words);
        all.add("--json");
        return CommandRun.of(all.toArray(String[]::new));
    }

    /** Of a command that must have succeeded. */
    static JsonObject resultOf(CommandRun run) {
        assertThat(run.exitCode()).as("%s", run).isZero();
        return lastLine(run);
    }

    /** Of a command that must have failed. */
    static String errorOf(CommandRun run) {
        assertThat(run.exitCode()).as("%s", run).isOne();
        return lastLine(run).getString("error");
    }

    CommandRun onStore(String... command) {
        List<String> words = new ArrayList<>(List.of(command));
        store.forEach((name, value) -> words.addAll(List.of("--set", name + "=" + value)));
        return run(words);
    }

    private static JsonObject lastLine(CommandRun run) {
        return new JsonObject(
                run.out().lines().reduce((earlier, later) -> later).orElseThrow());
    }
}
