package io.highwater.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.backup.store.BackupCatalog;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupMovesTest {
    /** The hashes of these names are positive, negative twice, and the lowest int. */
    @ParameterizedTest
    @CsvSource({"a,47", "billing,9", "analytics,10", "polygenelubricants,0"})
    void theOffsetsOfAGroupAreReadWhereItsCoordinatorWritesThem(String group, int partition) {
        var offsets = new BackupCatalog.Topic(
                "__consumer_offsets",
                "id",
                Map.of(),
                Collections.nCopies(50, new BackupCatalog.Partition(1, 0, List.of(1))));
        ChosenBackup backup = new ChosenBackup(null, new BackupCatalog(0, 0, null, null, List.of(offsets)));

        assertThat(new GroupMoves(Set.of(group), null, null).logsIn(backup))
                .containsExactly(new TopicPartition("__consumer_offsets", partition));
    }
}
