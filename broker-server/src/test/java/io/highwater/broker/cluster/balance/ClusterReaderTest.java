package io.highwater.broker.cluster.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.cluster.balance.plan.BrokerFacts;
import java.util.List;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ClusterReaderTest {
    private static final long GB = 1_000_000_000;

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

    @Test
    void cordonedAndFailedDirectoriesDoNotCount() {
        DescribeLogDirsResult cordoned = disk(100, 1).setIsCordoned(true);
        DescribeLogDirsResult failed = disk(200, 1).setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());

        assertThat(up(cordoned, failed, disk(1_000, 900)).roomBytes()).isEqualTo(800 * GB);
        assertThat(up(cordoned, failed).cordoned()).isTrue();
    }

    private static BrokerFacts up(DescribeLogDirsResult... directories) {
        return ClusterReader.up(1, null, false, List.of(directories), 90);
    }

    private static DescribeLogDirsResult disk(long totalGb, long freeGb) {
        return new DescribeLogDirsResult().setTotalBytes(totalGb * GB).setUsableBytes(freeGb * GB);
    }
}
