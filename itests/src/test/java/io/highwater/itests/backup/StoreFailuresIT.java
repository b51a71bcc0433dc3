package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.errorOf;
import static io.highwater.itests.backup.BackupCommands.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.highwater.broker.backup.store.BackupExpiry;
import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.backup.store.StoreRetries;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.CommandRun;
import io.highwater.itests.backup.MemoryBucket.Reaction;
import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of request to a write-once bucket meets each kind of failure. */
@Tag("long")
class StoreFailuresIT {
    private static final BackupId ID = new BackupId(0, "00000000");

    /** More than a page of the listing. */
    private static final int BACKUPS = 30;

    enum Use {
        LIST,
        LIST_NEXT_PAGE,
        READ_WHOLE,
        READ_RANGE,
        WRITE,
        DELETE
    }

    /** Side by side, because they mostly wait. */
    @Test
    void onlyARefusalEndsARequest() throws Exception {
        List<Background<Boolean>> cases = new ArrayList<>();
        for (Reaction failure : EnumSet.complementOf(EnumSet.of(Reaction.SERVE))) {
            for (Use use : Use.values()) {
                cases.add(new Background<>(() -> meet(use, failure)));
            }
        }
        for (Background<Boolean> each : cases) {
            each.result();
        }
    }

    @Test
    void eachCommandTriesAgainUntilItsWaitEnds(@TempDir Path directory) throws Exception {
        try (BackedUpShop site = new BackedUpShop(directory, 1, Map.of());
                RestoredNodes restored = site.newNode()) {
            site.bucket.refuseOverwrites();
            String id = site.commands.ids().get(0);
            site.shop.order();
            for (List<String> command : List.of(
                    List.of("backup", "--bootstrap-server", site.servers()),
                    List.of(
                            "backup",
                            "verify",
                            "-c",
                            restored.node(1).settingsFile().toString()),
                    restored.restoreCommand(id, restored.node(1)))) {
                failEachLog(site.bucket, Integer.MAX_VALUE);
                assertThat(errorOf(BackupCommands.run(Stream.concat(command.stream(), Stream.of("--wait=1"))
                                .toList())))
                        .contains("InternalError");

                failEachLog(site.bucket, 8); // more than the SDK's own attempts
                resultOf(BackupCommands.run(command));
            }
            site.bucket.heal();
            site.assertBackupsRestore();
        }
    }

    @Test
    void theDoctorTriesEachKindOfRequest(@TempDir Path directory) throws Exception {
        try (MemoryBucket bucket = new MemoryBucket();
                RestoredNodes nodes =
                        new RestoredNodes(directory, 1, RestoredNodes.Quorum.STATIC, bucket.commandsOf("1"))) {
            nodes.node(1).addSettings("highwater.cluster.id=" + ProcessCluster.CLUSTER_ID);
            Map.of("none", 0, "GET", 1, "PUT", 1, "DELETE", 0).forEach((refused, exitCode) -> {
                bucket.reset(Map.of());
                bucket.follow(request -> request.method().equals(refused) ? Reaction.FULL : Reaction.SERVE);

                CommandRun run = CommandRun.of(
                        "doctor", "--format", "-c", nodes.node(1).settingsFile().toString());

                assertThat(run.exitCode()).as("%s", run).isEqualTo(exitCode);
                assertThat(run.out()).contains(refused.equals("none") ? "Trying the backup store" : "QuotaExceeded");
                assertThat(bucket.objects()).hasSize(refused.equals("DELETE") ? 1 : 0);
            });
        }
    }

    private static void failEachLog(MemoryBucket bucket, int times) {
        Map<String, Integer> requests = new ConcurrentHashMap<>();
        bucket.follow(
                request -> request.key().endsWith(".log") && requests.merge(request.key(), 1, Integer::sum) <= times
                        ? Reaction.ERROR
                        : Reaction.SERVE);
    }

    /** The failure lasts until the SDK has given up. */
    private static boolean meet(Use use, Reaction failure) throws IOException {
        AtomicInteger met = new AtomicInteger();
        try (MemoryBucket bucket = new MemoryBucket();
                BackupStore store = open(bucket, failure).with(new StoreRetries(120_000, reason -> {
                    if (met.get() > 0) {
                        bucket.heal();
                    }
                }))) {
            Extent text = fill(bucket, store);
            AtomicInteger spared = new AtomicInteger(use == Use.LIST_NEXT_PAGE ? 1 : 0);
            bucket.follow(request -> {
                if (spared.getAndDecrement() > 0 || (use == Use.DELETE && !request.changes())) {
                    return Reaction.SERVE;
                }
                met.incrementAndGet();
                return failure;
            });

            var outcome = assertThatCode(() -> make(use, store, text)).as("%s with %s", use, failure);

            if (failure == Reaction.FULL) {
                outcome.hasMessageContaining("QuotaExceeded");
            } else if (failure == Reaction.EXPIRED) {
                outcome.hasMessageContaining("ExpiredToken");
            } else {
                outcome.doesNotThrowAnyException();
            }
            assertThat(met).hasPositiveValue();
            return true;
        }
    }

    private static void make(Use use, BackupStore store, Extent text) throws IOException {
        switch (use) {
            case LIST, LIST_NEXT_PAGE -> assertThat(store.backups()).hasSize(BACKUPS);
            case READ_WHOLE -> assertThat(store.manifest(ID).catalog()).isEqualTo(text);
            case READ_RANGE -> assertThat(store.readJson(text, String.class)).isEqualTo("text");
            case WRITE ->
                assertThat(store.readJson(store.putJson(ID + ".new", "new"), String.class))
                        .isEqualTo("new");
            case DELETE -> {
                var unused = BackupExpiry.deleteOne(store, new BackupId(BACKUPS - 1, ID.tag()), false, line -> {});
                assertThat(store.backups()).hasSize(BACKUPS - 1);
            }
        }
    }

    private static Extent fill(MemoryBucket bucket, BackupStore store) throws IOException {
        bucket.refuseOverwrites();
        bucket.reset(IntStream.range(1, BACKUPS)
                .boxed()
                .collect(Collectors.toMap(
                        second -> "site/backups/" + new BackupId(second, ID.tag()), second -> new byte[1])));
        Extent text = store.putJson(ID + ".catalog", "text");
        store.putManifest(
                new Manifest(1, ID.toString(), "c", null, 0, List.of(), 0, 0, 0, 0, text, text, List.of(), List.of()));
        return text;
    }

    private static BackupStore open(MemoryBucket bucket, Reaction failure) throws IOException {
        Map<String, String> settings =
                new HashMap<>(bucket.commandsOf("operator").store());
        if (EnumSet.of(Reaction.HANG, Reaction.LOSE_ANSWER, Reaction.STALLED_BODY)
                .contains(failure)) {
            settings.put("highwater.backup.config.storage.s3.api.call.timeout", "1000");
        }
        return Objects.requireNonNull(BackupStore.open(BrokerConfig.load(null, settings), 1, null, Clock.SYSTEM));
    }
}
