package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.controlplane.PartitionView;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InSyncRouteTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
        # leader, replicas, ISR, adding, removing, whether node 2 is behind
        1,  123, 13,  '', '', true
        1,  123, 123, '', '', false
        1,  123, 12,  '', '', false
        1,  13,  13,  '', '', false
        -1, 123, 1,   '', '', false
        1,  123, 13,  2,  '', false
        1,  123, 13,  '', 2,  false
        1,  123, 1,   3,  '', true
        """)
    void aReplicaIsWaitedForIfItCanAndShouldCatchUp(
            int leader, String replicas, String isr, String adding, String removing, boolean isBehind) {
        PartitionView partition = new PartitionView(
                "orders",
                Uuid.ONE_UUID,
                0,
                leader,
                0,
                0,
                ids(replicas),
                ids(isr),
                List.of(),
                List.of(),
                ids(adding),
                ids(removing),
                Collections.nCopies(replicas.length(), Uuid.ZERO_UUID),
                false);

        assertThat(InSyncRoute.isBehind(partition, 2)).isEqualTo(isBehind);
    }

    private static List<Integer> ids(String digits) {
        return digits.chars().mapToObj(digit -> digit - '0').toList();
    }
}
