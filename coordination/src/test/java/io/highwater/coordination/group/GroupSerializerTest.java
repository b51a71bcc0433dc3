package io.highwater.coordination.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

class GroupSerializerTest {
    private static final List<String> TEXTS = List.of("", "orders", "größe", "x".repeat(200));

    private final GroupSerializer ours = new GroupSerializer();
    private final GroupCoordinatorRecordSerde kafka = new GroupCoordinatorRecordSerde();

    @Test
    void theBytesAreThoseOfKafka() {
        for (short version = 0; version <= OffsetCommitValue.HIGHEST_SUPPORTED_VERSION; version++) {
            for (String name : TEXTS) {
                for (String metadata : TEXTS) {
                    var key = new OffsetCommitKey()
                            .setGroup(metadata)
                            .setTopic(name)
                            .setPartition(version);
                    var value = new OffsetCommitValue().setOffset(42).setMetadata(metadata);
                    value.setTopicId(version < 4 ? Uuid.ZERO_UUID : new Uuid(7, name.length()));
                    assertSame(CoordinatorRecord.record(key, new ApiMessageAndVersion(value, version)));
                    assertSame(CoordinatorRecord.tombstone(key));
                }
                assertSame(GroupCoordinatorRecordHelpers.newGroupMetadataTombstoneRecord(name));
            }
        }
    }

    /** Each field often keeps its value from one record to the next. */
    @Test
    void noRecordHasAnythingOfTheOneBeforeIt() {
        Random random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            short version = (short) (OffsetCommitValue.HIGHEST_SUPPORTED_VERSION - rarely(random));
            var key = new OffsetCommitKey()
                    .setGroup(TEXTS.get(rarely(random)))
                    .setTopic(TEXTS.get(rarely(random)))
                    .setPartition(random.nextInt());
            var value = new OffsetCommitValue()
                    .setOffset(random.nextLong())
                    .setLeaderEpoch(random.nextInt())
                    .setMetadata(TEXTS.get(rarely(random)))
                    .setCommitTimestamp(rarely(random))
                    .setTopicId(new Uuid(0, rarely(random)));
            assertSame(CoordinatorRecord.record(key, new ApiMessageAndVersion(value, version)));
        }
    }

    private static int rarely(Random random) {
        return random.nextInt(8) == 0 ? random.nextInt(TEXTS.size()) : 0;
    }

    private void assertSame(CoordinatorRecord record) {
        assertThat(ours.serializeKey(record)).isEqualTo(kafka.serializeKey(record));
        assertThat(ours.serializeValue(record)).isEqualTo(kafka.serializeValue(record));
    }
}
