package io.highwater.broker.observe.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.PartitionName;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class GroupMembersTest {
    private final byte[] assignment =
            Utils.toArray(ConsumerProtocol.serializeAssignment(new ConsumerPartitionAssignor.Assignment(
                    List.of(new TopicPartition("a", 0), new TopicPartition("a", 7), new TopicPartition("b", 2)))));

    @Test
    void itReadsWhatKafkasClientWrites() {
        assertThat(GroupMembers.decoded(assignment).map(PartitionName::toString))
                .containsExactlyInAnyOrder("a-0", "a-7", "b-2");
    }

    @Test
    void anyCutOrChangedByteGivesABoundedList() {
        for (int at = 0; at < assignment.length; at++) {
            assertThat(GroupMembers.decoded(Arrays.copyOf(assignment, at))).hasSizeLessThanOrEqualTo(3);
            for (int value : new int[] {0, 0x7f, 0x80, 0xff}) {
                byte[] changed = assignment.clone();
                changed[at] = (byte) value;
                assertThat(GroupMembers.decoded(changed)).hasSizeLessThanOrEqualTo(assignment.length / Integer.BYTES);
            }
        }
    }
}
