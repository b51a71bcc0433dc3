package io.highwater.coordination.group;

import static io.highwater.coordination.group.GroupClient.await;
import static io.highwater.coordination.group.GroupClient.caller;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class CurrentOffsetsTest extends GroupsFixture {
    private static final Uuid NEWER = new Uuid(7, 1);
    private static final Uuid OLDER = new Uuid(7, 2);

    @Test
    void anOffsetWithoutATopicIdHoldsForAnyTopicOfItsName() {
        GroupCoordination groups = leader(1);
        new GroupClient(groups, "g").commit("orders", Uuid.ZERO_UUID, 42);

        groups.listOffsetsOf(Map.of("orders", NEWER)::get);
        assertListed(groups, "orders at 42");

        groups.listOffsetsOf(name -> null);
        assertListed(groups);
    }

    /** The topics only seem deleted: one is missing in the old metadata, and the other has an earlier id there. */
    @Test
    void aCoordinatorWhoseMetadataAreOlderThanItsLogLosesNoOffset() {
        GroupCoordination first = leader(1);
        GroupClient client = new GroupClient(first, "g");
        client.commit("orders", ORDERS, 1);
        client.commit("new", NEWER, 2);
        client.commit("again", new Uuid(7, 3), 3);
        first.close();
        long written = logs.endOffset(0);

        topics = topics.with(OLDER, "again", 1);
        GroupCoordination second = leader(2);
        second.listOffsetsOf(Map.of("orders", ORDERS, "again", OLDER)::get);
        assertListed(second, "orders at 1");
        assertThat(new GroupClient(second, "g").committed("new", Uuid.ZERO_UUID))
                .isEqualTo(2);

        second.listOffsetsOf(Map.of("orders", ORDERS, "new", NEWER, "again", new Uuid(7, 3))::get);
        assertListed(second, "orders at 1", "new at 2", "again at 3");
        assertThat(logs.endOffset(0)).isEqualTo(written);
    }

    private static void assertListed(GroupCoordination groups, String... expected) {
        var all = new OffsetFetchRequestGroup().setGroupId("g").setTopics(null);
        var caller = caller(ApiKeys.OFFSET_FETCH);
        for (var response : List.of(groups.fetchOffsets(caller, all, true), groups.readOffsets(caller, all))) {
            assertThat(await(response).errorCode()).isZero();
            assertThat(await(response).topics())
                    .map(topic ->
                            topic.name() + " at " + topic.partitions().get(0).committedOffset())
                    .containsExactlyInAnyOrder(expected);
        }
    }
}
