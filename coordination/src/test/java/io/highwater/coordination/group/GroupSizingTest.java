package io.highwater.coordination.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberValue;
import org.junit.jupiter.api.Test;

/** "Size a node" has the figures that groups are counted with. */
class GroupSizingTest {
    private static final int KEY_BYTES = 50;

    @Test
    void theTableHasTheFiguresOfTheCode() {
        long member = Stream.of(
                        new ConsumerGroupMemberMetadataValue()
                                .setClientId("consumer-1")
                                .setSubscribedTopicNames(List.of("orders")),
                        new ConsumerGroupTargetAssignmentMemberValue(),
                        new ConsumerGroupCurrentMemberAssignmentValue())
                .mapToLong(record -> new GroupWeights().weigh(KEY_BYTES, record).bytes())
                .sum();

        assertThat(Path.of("..", "docs", "operate", "size.md"))
                .content()
                .contains(
                        row("committed offset", GroupWeights.offsetBytes(2 * KEY_BYTES)),
                        row("group member that subscribes to one topic", Math.round(member / 100.0) * 100),
                        row("partition assigned to a group member", GroupWeights.PARTITION_BYTES));
    }

    private static String row(String each, long bytes) {
        return String.format(Locale.ROOT, "| %s | %,d |", each, bytes);
    }
}
