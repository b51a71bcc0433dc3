package io.highwater.tiering.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.storage.dir.FileTree;
import io.highwater.tiering.store.StoreClaim.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreClaimTest {
    private static final long PERIOD_MS = 1_000;
    private static final int SOME_PERIODS = 5;

    @TempDir
    Path directory;

    private ObjectStore store;
    private long nowMs;
    private final Map<String, String> registered = new HashMap<>();

    enum Backup {
        OF_THE_LAST_MOMENT,
        OLDER,
        WITHOUT_A_COUNT,
        THAT_HAS_COUNTED_ON_ELSEWHERE,
        WITH_A_DAMAGED_COUNT
    }

    @BeforeEach
    void createStore() throws IOException {
        store = new DirectoryStore(new DirectoryRoot(directory.resolve("store"), null, false));
        store.put("segment", new byte[1]);
    }

    @ParameterizedTest
    @EnumSource
    void aCopyNeverHoldsTheClaimOfARunningOriginalAlsoAfterARestart(Backup backup) throws IOException {
        StoreClaim original = start("original");
        run(original);
        copy(backup, original);

        for (int start = 0; start < 2; start++) {
            StoreClaim copy = start("copy");
            for (int period = 0; period < SOME_PERIODS; period++) {
                assertThat(step(copy)).isNotEqualTo(State.HELD);
                assertThat(step(original)).isEqualTo(State.HELD);
                nowMs += PERIOD_MS;
            }
            assertThat(step(copy)).isEqualTo(State.REFUSED);
        }
        if (backup != Backup.THAT_HAS_COUNTED_ON_ELSEWHERE) {
            assertThatThrownBy(() -> StoreClaim.check(store, disks("copy"))).hasMessageContaining("is a copy");
        }
        StoreClaim.check(store, disks("original"));
    }

    @Test
    void aBackupTakesOverOnlyWhenTheClaimIsDeletedAndThenTheOriginalIsRefused() throws IOException {
        StoreClaim original = start("original");
        run(original);
        copy(Backup.OLDER, original);
        StoreClaim restored = start("copy");
        assertThat(run(restored)).isEqualTo(State.REFUSED);

        FileTree.delete(Path.of(restored.refusal().replaceFirst(".* delete ", "")));

        assertThat(step(restored)).isEqualTo(State.HELD);
        assertThat(run(start("original"))).isEqualTo(State.REFUSED);
        assertThat(run(start("copy"))).isEqualTo(State.HELD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "one disk", "both disks", "a flipped digit", "the last upload"})
    void aBrokerHoldsItsClaimAgainAfterItHasLost(String lost) throws IOException {
        StoreClaim before = start("original");
        run(before);
        Path claim = directory.resolve("store/.claims/cluster.1.claim");
        byte[] older = Files.readAllBytes(claim);
        step(before);
        switch (lost) {
            case "one disk" -> Files.delete(countFile("original", 0));
            case "both disks" -> {
                Files.delete(countFile("original", 0));
                Files.delete(countFile("original", 1));
            }
            case "a flipped digit" -> {
                damage(countFile("original", 0));
                damage(countFile("original", 1));
            }
            case "the last upload" -> Files.write(claim, older);
            default -> assertThat(lost).isEqualTo("nothing");
        }

        assertThat(run(start("original"))).isEqualTo(State.HELD);
    }

    @Test
    void whileTheOriginalRunsOnlyItsOwnBrokersTakeAClaimThatNobodyRenews() throws IOException {
        StoreClaim original = start("original");
        run(original);
        StoreClaim ofCopy = start("copy", 2);

        for (int period = 0; period < SOME_PERIODS; period++) {
            assertThat(step(ofCopy)).isNotEqualTo(State.HELD);
            step(original);
            nowMs += PERIOD_MS;
        }

        assertThat(step(ofCopy)).isEqualTo(State.REFUSED);
        assertThat(step(start("original", 2))).isEqualTo(State.HELD);
    }

    @Test
    void aNewerBackupIsRefusedAfterAnOlderOneHasTakenOverAndStopped() throws IOException {
        StoreClaim original = start("original");
        run(original);
        copy(Backup.OLDER, original);
        FileTree.delete(directory.resolve("store/.claims"));
        nowMs += PERIOD_MS;

        assertThat(step(start("copy"))).isEqualTo(State.HELD);

        assertThat(run(start("original"))).isEqualTo(State.REFUSED);
    }

    @Test
    void anotherClusterInTheSameStoreHasItsOwnClaims() throws IOException {
        run(start("original"));

        assertThat(step(new StoreClaim(store, "another", 1, node -> "its own", disks("another"))))
                .isEqualTo(State.HELD);
    }

    private void copy(Backup backup, StoreClaim original) throws IOException {
        if (backup != Backup.WITHOUT_A_COUNT) {
            Files.copy(countFile("original", 0), countFile("copy", 0));
        }
        if (backup == Backup.WITH_A_DAMAGED_COUNT) {
            damage(countFile("copy", 0));
        } else if (backup == Backup.THAT_HAS_COUNTED_ON_ELSEWHERE) {
            new ClaimCounts(disks("copy")).write(new ClaimCounts.Count(".claims/cluster.1.claim", 500_000));
        } else if (backup == Backup.OLDER) {
            run(original);
        }
    }

    private static void damage(Path countFile) throws IOException {
        Files.writeString(countFile, Files.readString(countFile).replaceFirst(" \\d{19}", " " + "0".repeat(19)));
    }

    private State run(StoreClaim claim) throws IOException {
        for (int period = 0; period < SOME_PERIODS; period++) {
            step(claim);
            nowMs += PERIOD_MS;
        }
        return step(claim);
    }

    private State step(StoreClaim claim) throws IOException {
        State state = claim.look(nowMs);
        if (state == State.HELD) {
            claim.renew(nowMs, PERIOD_MS);
        }
        return state;
    }

    private StoreClaim start(String broker) throws IOException {
        return start(broker, 1);
    }

    /** Each cluster knows only its own processes. */
    private StoreClaim start(String cluster, int nodeId) throws IOException {
        registered.put(cluster + nodeId, UUID.randomUUID().toString());
        return new StoreClaim(
                store,
                "cluster",
                nodeId,
                node -> registered.getOrDefault(cluster + node, ""),
                disks(nodeId == 1 ? cluster : cluster + nodeId));
    }

    private Path countFile(String broker, int disk) throws IOException {
        return disks(broker).get(disk).resolve("tiered-store-claim");
    }

    private List<Path> disks(String broker) throws IOException {
        List<Path> disks = List.of(directory.resolve(broker + "-0"), directory.resolve(broker + "-1"));
        for (Path disk : disks) {
            Files.writeString(Files.createDirectories(disk).resolve("meta.properties"), "");
        }
        return disks;
    }
}
