package io.highwater.broker.cluster.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.TestCluster;
import io.highwater.broker.cluster.balance.plan.BrokerFacts;
import io.highwater.broker.cluster.balance.plan.BrokerFacts.Health;
import io.highwater.broker.cluster.balance.plan.ClusterState.OfflineReplica;
import io.highwater.broker.cluster.balance.plan.StopCheck.Said;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.inspection.BrokerCondition;
import io.highwater.broker.inspection.DirectoryDevice;
import io.highwater.broker.inspection.HealthAnswer;
import io.highwater.broker.time.SkippingClock;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ClusterReaderTest {
    private static final long GB = 1_000_000_000;
    private static final Uuid ONLINE = new Uuid(1, 1);
    private static final Uuid FAILED = new Uuid(1, 2);
    private static final Uuid LOST = new Uuid(0, 2);

    @Test
    void theFullestDiskLimitsABrokersRoom() {
        BrokerFacts broker = up(disk(100, 20), disk(1_000, 900));

        assertThat(broker.leastRoomBytes()).isEqualTo(10 * GB);
        assertThat(broker.roomBytes()).isEqualTo(20 * GB);
    }

    @Test
    void twoDirectoriesOnOneDiskCountOnce() {
        assertThat(up(disk(100, 20), disk(100, 20)).roomBytes()).isEqualTo(10 * GB);
    }

    @ParameterizedTest
    @CsvSource({"7, 8, 20, 20", "7, 7, 20, 10", "7, 7, 30, 10", "7, , 20, 10", ", , 30, 20"})
    void theDevicesTellDisksApartAndOtherwiseTheSizes(
            @Nullable Long first, @Nullable Long second, long secondFreeGb, long roomGb) {
        assertThat(up(on(first, disk(100, 20)), on(second, disk(100, secondFreeGb)))
                        .roomBytes())
                .isEqualTo(roomGb * GB);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Java names no devices there")
    void twoDirectoriesOfOneFileSystemNameTheSameDevice(@TempDir Path directory) throws IOException {
        DescribeLogDirsResult one = disk(100, 20);
        DescribeLogDirsResult other = disk(100, 30);

        DirectoryDevice.addTo(one, directory);
        DirectoryDevice.addTo(other, Files.createDirectory(directory.resolve("other")));

        assertThat(DirectoryDevice.of(one)).isNotNull().isEqualTo(DirectoryDevice.of(other));
    }

    @Test
    void cordonedAndFailedDirectoriesDoNotCount() {
        DescribeLogDirsResult cordoned = disk(100, 1).setIsCordoned(true);
        DescribeLogDirsResult failed = disk(200, 1).setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());

        assertThat(up(cordoned, failed, disk(1_000, 900)).roomBytes()).isEqualTo(800 * GB);
        assertThat(up(cordoned, failed).cordoned()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void onlyABrokerThatSaysThatItIsWellCountsAndGetsReplicas(BrokerCondition condition) {
        var response = new DescribeLogDirsResponseData().setResults(List.of(disk(1_000, 900)));
        new HealthAnswer(condition, Set.of(2, 3), Set.of(3)).addTo(response);

        BrokerFacts broker = ClusterReader.described(1, null, false, response, 90);

        boolean isWell = condition == BrokerCondition.WELL;
        assertThat(broker.health() == Health.UP && broker.roomBytes() >= 0).isEqualTo(isWell);
        assertThat(ClusterReader.said(response))
                .isEqualTo(new Said(isWell ? null : condition.clause(), Set.of(2, 3), Set.of(3)));
    }

    @Test
    void aBrokerWhoseDiskIsOnlyDoubtfulCountsAndSoDoesKafka() {
        var doubtful = new DescribeLogDirsResponseData()
                .setResults(List.of(disk(1, 1).setErrorCode(Errors.REQUEST_TIMED_OUT.code())));

        assertThat(ClusterReader.said(HealthAnswer.WELL.addTo(doubtful)).trouble())
                .isNull();
        assertThat(ClusterReader.said(new DescribeLogDirsResponseData()).trouble())
                .isNull();
    }

    @ParameterizedTest
    @SuppressWarnings("NullAway") // no broker is asked
    @CsvSource({"true, true, DOWN", "true, false, UP", "false, true, UP"})
    void aLoopOfCrashesCountsAsDeathInTheAutomaticMode(boolean flaps, String automatic, Health expected) {
        SkippingClock clock = new SkippingClock();
        BrokerView running = TestCluster.broker(2, false, "PLAINTEXT");
        ClusterImage up = new ImageBuilder().broker(running).build();
        ClusterImage down = new ImageBuilder()
                .broker(TestCluster.broker(2, true, "PLAINTEXT"))
                .build();
        LiveConfig config = TestCluster.config(Map.of("highwater.balance.auto.enable", automatic));
        ClusterReader reader = new ClusterReader(() -> up, config, null, null, id -> flaps, clock);

        for (int minute = 0; minute < 15; minute++) {
            reader.onBrokers(down);
            clock.skip(60_000);
            reader.onBrokers(up);
        }

        assertThat(reader.facts(running, up, new DescribeLogDirsResponseData(), clock.monotonicMs())
                        .health())
                .isEqualTo(expected);
    }

    @Test
    void aReplicaIsOfflineSinceItsDirectoryWasFirstFoundMissing() {
        OfflineReplicas replicas = new OfflineReplicas();
        ClusterImage well = withReplicaIn(ONLINE, false);
        ClusterImage failed = withReplicaIn(FAILED, false);

        assertThat(replicas.in(well, id -> true, 0)).isEmpty();
        assertThat(replicas.in(failed, id -> true, 10)).containsExactly(new OfflineReplica("orders", 0, 1, 0, false));
        assertThat(replicas.in(failed, id -> true, 70)).containsExactly(new OfflineReplica("orders", 0, 1, 60, false));
        assertThat(replicas.in(well, id -> true, 80)).isEmpty();
        assertThat(replicas.in(failed, id -> true, 90)).containsExactly(new OfflineReplica("orders", 0, 1, 0, false));
    }

    @Test
    void aReplicaThatHasHandedOverIsNotOfflineWhileItIsInSync() {
        assertThat(new OfflineReplicas().in(withReplicaIn(LOST, true), id -> true, 0))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "WELL, NONE, true",
        "WELL, KAFKA_STORAGE_ERROR, false",
        "DISK_FULL, NONE, false",
        "DISK_HANGS, NONE, false"
    })
    void aHandOverIsARecoveryOnlyIfTheDisksWork(BrokerCondition condition, Errors ofDisk, boolean isRecovering) {
        var response = new DescribeLogDirsResponseData()
                .setResults(List.of(disk(9, 9), disk(1, 1).setErrorCode(ofDisk.code())));
        new HealthAnswer(condition, Set.of()).addTo(response);

        assertThat(new OfflineReplicas().in(withReplicaIn(LOST, false), id -> ClusterReader.isSound(response), 0))
                .containsExactly(new OfflineReplica("orders", 0, 1, 0, isRecovering));
    }

    /** Broker 1 follows broker 2. */
    private static ClusterImage withReplicaIn(Uuid directory, boolean isInSync) {
        Uuid id = new Uuid(7, 7);
        PartitionView partition = new PartitionView(
                "orders",
                id,
                0,
                2,
                5,
                1,
                List.of(1, 2),
                isInSync ? List.of(1, 2) : List.of(2),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(directory, ONLINE),
                false);
        return new ImageBuilder()
                .broker(new BrokerView(1, 1, Uuid.ONE_UUID, false, false, null, Map.of(), List.of(ONLINE)))
                .topic(new TopicView("orders", id, List.of(partition)))
                .build();
    }

    private static DescribeLogDirsResult on(@Nullable Long device, DescribeLogDirsResult directory) {
        if (device != null) {
            DirectoryDevice.addTo(directory, device);
        }
        return directory;
    }

    private static BrokerFacts up(DescribeLogDirsResult... directories) {
        return ClusterReader.up(1, null, false, List.of(directories), 90);
    }

    private static DescribeLogDirsResult disk(long totalGb, long freeGb) {
        return new DescribeLogDirsResult().setTotalBytes(totalGb * GB).setUsableBytes(freeGb * GB);
    }
}
