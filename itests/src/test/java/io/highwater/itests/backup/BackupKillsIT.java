package io.highwater.itests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.boot.HighwaterMain;
import io.highwater.cli.CommandRun;
import io.highwater.itests.backup.MemoryBucket.Reaction;
import io.highwater.itests.backup.MemoryBucket.Request;
import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Program;
import io.highwater.itests.rig.ShortLivedJvm;
import io.highwater.testkit.Fault;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.RequestSelection;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A backup or an expiry ends at its first step, then at its second, and so on until one has no more steps. Reads of the
 * store are left out: a kill at one leaves the same as a kill after the write before it.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BackupKillsIT {
    /** Carries the steps of a backup. */
    private static final String STEP = "DESCRIBE_CONFIGS";

    /** So that a sweep fails if it no longer meets the steps. */
    private static final int MIN_STEPS = 5;

    /** In the sweeps that kill a broker. With three they take 90 s. */
    private static final int BROKERS = Integer.getInteger("brokers", 1);

    private static BackedUpShop leftAlone;

    @TempDir
    Path directory;

    /** Its broker waits half a minute for the command, and has the time of the other tests for that. */
    @BeforeAll
    static void killACommand(@TempDir Path directory) throws Exception {
        leftAlone = new BackedUpShop(directory, 1, Map.of());
        Path output = directory.resolve("backup.log");
        try (HeldRequests held = stepsOf(leftAlone).nth(MIN_STEPS - 1).hold()) {
            Process command = startBackup(leftAlone, output);
            try {
                Awaitility.await().until(() -> held.count() > 0 || !command.isAlive());
            } finally {
                command.destroyForcibly().waitFor();
            }
            assertThat(held.count()).as(Files.readString(output)).isPositive();
        }
    }

    @AfterAll
    static void stop() {
        leftAlone.close();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aBrokerGivesUpTheBackupOfAKilledCommandByItself() throws Exception {
        leftAlone.backUp();
    }

    @Test
    void aCommandThatIsCutOffHoldsUpNothingAndSpoilsNoBackup() throws Exception {
        try (BackedUpShop site = new BackedUpShop(directory, 1, Map.of())) {
            int step = 1;
            for (; cutOffCommandAfter(step, site); step++) {
                List<String> orders = site.shop.orders();
                site.shop.awaitCommitAndCompaction();
                site.cluster.broker(1).restart(); // or it waits half a minute for the command
                site.assertBackupsRestore(orders);
            }
            assertThat(step).isGreaterThan(MIN_STEPS);
            site.assertBackupsRestore();
        }
    }

    @ParameterizedTest(name = "broker {0}")
    @MethodSource("brokerIds")
    void aBackupGoesOnAfterABrokerIsKilledAtAnyOfItsSteps(int id) throws Exception {
        try (BackedUpShop site = new BackedUpShop(directory, BROKERS, Map.of())) {
            TestBroker broker = site.cluster.broker(id);
            for (int step = 1; ; step++) {
                site.shop.order();
                Background<String> backup;
                try (HeldRequests held =
                        broker.requests(STEP).fromClients().nth(step).hold()) {
                    backup = new Background<>(() -> BackupCommands.backUp(site.servers()));
                    Awaitility.await().until(() -> held.count() > 0 || backup.isDone());
                    if (held.count() == 0) {
                        backup.result();
                        assertThat(step).isGreaterThan(MIN_STEPS);
                        return;
                    }
                    broker.kill();
                }
                assertGoesOn(backup, site);
            }
        }
    }

    @Test
    void aBackupGoesOnAfterABrokerIsKilledAtAnyOfItsWrites() throws Exception {
        try (BackedUpShop site = new BackedUpShop(directory, BROKERS, Map.of())) {
            for (int write = 1; ; write++) {
                site.shop.order();
                CompletableFuture<Request> unanswered = disturb(site.bucket, write, Reaction.LOSE_ANSWER);
                Background<String> backup = new Background<>(() -> BackupCommands.backUp(site.servers()));
                Awaitility.await().until(() -> unanswered.isDone() || backup.isDone());
                if (!unanswered.isDone()) {
                    backup.result();
                    assertThat(write).isGreaterThan(MIN_STEPS);
                    return;
                }
                site.cluster.broker(Integer.parseInt(unanswered.join().keyId())).kill();
                assertGoesOn(backup, site);
            }
        }
    }

    @Test
    void aStoreThatIsFullAtAnyWriteEndsTheBackupWithThatReason() throws Exception {
        try (BackedUpShop site = new BackedUpShop(directory, 1, Map.of())) {
            for (int write = 2; ; write++) { // the first is the README, which is there already
                site.shop.order();
                CompletableFuture<Request> refused = disturb(site.bucket, write, Reaction.FULL);

                CommandRun run = BackupCommands.tryBackup(site.servers());

                site.assertBackupsRestore();
                if (!refused.isDone()) {
                    BackupCommands.resultOf(run);
                    assertThat(write).isGreaterThan(MIN_STEPS);
                    return;
                }
                assertThat(BackupCommands.errorOf(run))
                        .contains("QuotaExceeded", refused.join().key());
                site.shop.awaitCommitAndCompaction();
            }
        }
    }

    /** A list comes before the cut, and a write after it. */
    @ParameterizedTest
    @ValueSource(strings = {"GET", "PUT"})
    void aStoreThatHangsEndsTheBackupWithThatReason(String method) throws Exception {
        try (BackedUpShop site =
                new BackedUpShop(directory, 1, Map.of("highwater.backup.config.storage.s3.api.call.timeout", "3000"))) {
            site.bucket.follow(request -> request.method().equals(method) ? Reaction.HANG : Reaction.SERVE);

            CommandRun run = BackupCommands.tryBackup(site.servers(), "--wait", "0");

            assertThat(BackupCommands.errorOf(run)).contains("s3://bucket/site", "timed out");
            site.shop.awaitCommitAndCompaction();
            site.bucket.heal();
            site.backUp();
        }
    }

    @Test
    void aSignalEndsTheBackupAndTheNextSaysWhatTheBrokerStillWaitsFor() throws Exception {
        try (BackedUpShop site = new BackedUpShop(
                directory, 1, Map.of("highwater.backup.config.storage.s3.api.call.timeout", "600000"))) {
            CompletableFuture<Request> hung = disturb(site.bucket, 2, Reaction.HANG);
            Process command = startBackup(site, directory.resolve("backup.log"));
            try {
                Awaitility.await().until(hung::isDone);
            } finally {
                command.destroy();
                command.waitFor();
            }

            assertThat(BackupCommands.errorOf(BackupCommands.tryBackup(site.servers(), "--wait", "0")))
                    .contains("still waits for a disk or the store", "its command has ended it");
            site.shop.awaitCommitAndCompaction();
        }
    }

    /** An expiry has no state but the store, so a kill leaves what the store had at that moment. */
    @Test
    void anExpiryThatIsKilledLeavesWholeBackupsAndTheNextCompletesIt() throws Exception {
        try (BackedUpShop site = new BackedUpShop(directory, 1, Map.of())) {
            site.shop.awaitCommitAndCompaction();
            site.backUp();
            site.shop.awaitCommitAndCompaction();
            var unused = disturb(site.bucket, 4, Reaction.FULL); // leaves objects that no backup names
            BackupCommands.errorOf(BackupCommands.tryBackup(site.servers()));
            site.shop.awaitCommitAndCompaction();
            String kept = site.backUp();
            List<Map<String, byte[]>> moments = new CopyOnWriteArrayList<>();
            site.bucket.afterEachChange(moments::add);
            site.commands.expire(1);
            site.bucket.afterEachChange(objects -> {});
            List<String> left = new ArrayList<>(site.bucket.objects().keySet());

            assertThat(moments).hasSizeGreaterThan(MIN_STEPS);
            for (Map<String, byte[]> moment : moments) {
                site.bucket.reset(moment);
                assertThat(site.assertAllRestore()).contains(kept);

                site.commands.expire(1);
                assertThat(site.bucket.objects().keySet()).containsExactlyElementsOf(left);
            }
        }
    }

    static IntStream brokerIds() {
        return IntStream.rangeClosed(1, BROKERS);
    }

    /**
     * As after a kill, the broker gets this step and no later one, not even the end. Returns false if the command has
     * succeeded with fewer steps.
     */
    private static boolean cutOffCommandAfter(int step, BackedUpShop site) throws Exception {
        try (HeldRequests held = stepsOf(site).nth(step).hold()) {
            Background<CommandRun> command = new Background<>(() -> BackupCommands.tryBackup(site.servers()));
            Awaitility.await().until(() -> held.count() > 0 || command.isDone());
            if (held.count() == 0) {
                BackupCommands.resultOf(command.result());
                return false;
            }
            Fault cut = stepsOf(site).fail("POLICY_VIOLATION"); // which no command tries again
            try (cut) {
                held.release();
                command.result();
            }
            return true;
        }
    }

    private static RequestSelection stepsOf(BackedUpShop site) {
        return site.cluster.broker(1).requests(STEP).fromClients();
    }

    private static Process startBackup(BackedUpShop site, Path output) throws IOException {
        return new ProcessBuilder(ShortLivedJvm.command(
                        Program.HIGHWATER.classPath(),
                        HighwaterMain.class.getName(),
                        "backup",
                        "--bootstrap-server",
                        site.servers()))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    private static void assertGoesOn(Background<String> backup, BackedUpShop site) throws Exception {
        site.assertBackupsRestore();
        site.cluster.startAll();
        String id = backup.result();
        assertThat(site.assertBackupsRestore()).contains(id);
        site.heal();
    }

    /** The result is completed by the brokers' write with this number, counted from 1. */
    private static CompletableFuture<Request> disturb(MemoryBucket bucket, int write, Reaction reaction) {
        CompletableFuture<Request> met = new CompletableFuture<>();
        AtomicInteger writes = new AtomicInteger();
        bucket.follow(request -> {
            if (request.changes() && !request.keyId().equals("operator") && writes.incrementAndGet() == write) {
                met.complete(request);
                return reaction;
            }
            return Reaction.SERVE;
        });
        return met;
    }
}
