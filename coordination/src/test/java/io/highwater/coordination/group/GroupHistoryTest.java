package io.highwater.coordination.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.coordination.history.GroupCause;
import io.highwater.coordination.history.GroupEvent;
import java.util.List;
import java.util.OptionalInt;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The history beside Kafka's coordinator, while groups move, change their protocol and are deleted. */
class GroupHistoryTest extends GroupsFixture {
    @Test
    void aDeletedGroupLeavesNothingBehind() {
        GroupCoordination groups = leader(1);
        GroupClient client = new GroupClient(groups, "g");
        JoinGroupResponseData joined = client.joinAsNew();
        client.syncAsLeader(joined);
        client.leave(joined.memberId());
        assertThat(causes(groups)).containsExactly(GroupCause.MEMBER_JOINED, GroupCause.MEMBER_LEFT);

        assertThat(client.delete()).isEqualTo(Errors.NONE);

        assertThat(causes(groups)).isEmpty();
        assertThat(groups.history().progress("g")).isNull();
    }

    @Test
    void aNewCoordinatorKnowsTheMembersAndTheOldOneKeepsItsEvents() {
        GroupCoordination before = leader(1);
        GroupClient client = new GroupClient(before, "g");
        JoinGroupResponseData joined = client.joinAsNew();
        client.syncAsLeader(joined);
        before.onResignation(0, OptionalInt.of(2));

        GroupCoordination after = leader(2);
        await().until(() -> causes(after).contains(GroupCause.COORDINATOR_MOVED));
        new GroupClient(after, "g").leave(joined.memberId());

        assertThat(causes(before)).containsExactly(GroupCause.MEMBER_JOINED);
        assertThat(before.history().progress("g")).isNull();
        assertThat(causes(after)).containsExactly(GroupCause.COORDINATOR_MOVED, GroupCause.MEMBER_LEFT);
    }

    @Test
    void aGroupThatChangesItsProtocolKeepsItsEvents() {
        GroupCoordination groups = leader(1);
        GroupClient client = new GroupClient(groups, "g");
        JoinGroupResponseData joined = client.joinAsNew();
        client.syncAsLeader(joined);
        client.leave(joined.memberId());

        int epoch = client.joinConsumerGroup("m", "orders").memberEpoch();

        int[] known = {epoch};
        await().untilAsserted(() -> {
            known[0] = client.beat("m", known[0]).memberEpoch();
            assertThat(causes(groups))
                    .containsExactly(GroupCause.MEMBER_JOINED, GroupCause.MEMBER_LEFT, GroupCause.MEMBER_JOINED);
        });
    }

    private static List<GroupCause> causes(GroupCoordination groups) {
        return groups.history().events().of("g"::equals).stream()
                .map(GroupEvent::cause)
                .toList();
    }
}
