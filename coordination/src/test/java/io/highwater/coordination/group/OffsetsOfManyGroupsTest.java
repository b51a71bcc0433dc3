package io.highwater.coordination.group;

import static io.highwater.coordination.group.GroupClient.await;
import static io.highwater.coordination.group.GroupClient.caller;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.coordination.runtime.StateTopic;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OffsetsOfManyGroupsTest extends GroupsFixture {
    private static final int PARTITIONS = 3;
    private static final int ELSEWHERE = 1;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachGroupGetsItsOwnAnswerInTheOrderOfTheRequest(boolean requireStable) {
        List<String> ids = IntStream.range(0, 30).mapToObj(i -> "group-" + i).toList();
        List<String> here =
                ids.stream().filter(id -> partitionOf(id) != ELSEWHERE).toList();
        String unstable = here.get(0);
        String withoutTheMember = here.get(1);
        GroupCoordination first = leaderOfOthers(1);
        new GroupClient(first, unstable).commit("orders", ORDERS, 999);
        var pending = transactional(7, logs.records(partitionOf(unstable)).get(0));
        here.forEach(id -> new GroupClient(first, id).commit("orders", ORDERS, ids.indexOf(id)));
        new GroupClient(first, withoutTheMember).joinConsumerGroup("member", "orders");
        first.close();
        logs.write(partitionOf(unstable), pending);
        GroupCoordination groups = leaderOfOthers(2);
        List<OffsetFetchRequestGroup> asked = ids.stream()
                .map(id -> new OffsetFetchRequestGroup().setGroupId(id).setTopics(null))
                .toList();
        asked.get(ids.indexOf(withoutTheMember)).setMemberId("stranger").setMemberEpoch(1);

        var answers = await(groups.fetchOffsets(caller(ApiKeys.OFFSET_FETCH), asked, requireStable));

        assertThat(answers).map(OffsetFetchResponseGroup::groupId).isEqualTo(ids);
        for (OffsetFetchResponseGroup answer : answers) {
            String id = answer.groupId();
            Object expected = here.contains(id) ? (Object) (long) ids.indexOf(id) : Errors.NOT_COORDINATOR;
            if (id.equals(withoutTheMember)) {
                expected = Errors.UNKNOWN_MEMBER_ID;
            } else if (id.equals(unstable) && requireStable) {
                expected = Errors.UNSTABLE_OFFSET_COMMIT;
            }
            assertThat(offsetOrError(answer)).as(id).isEqualTo(expected);
        }
    }

    private GroupCoordination leaderOfOthers(int epoch) {
        GroupCoordination groups = started(PARTITIONS);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            if (partition != ELSEWHERE) {
                logs.lead(partition, epoch);
                groups.onElections(Map.of(partition, epoch));
            }
        }
        for (String id : List.of("a", "b", "c")) { // one in each partition
            if (partitionOf(id) != ELSEWHERE) {
                awaitLoaded(groups, id);
            }
        }
        return groups;
    }

    private static Object offsetOrError(OffsetFetchResponseGroup answer) {
        if (answer.errorCode() != 0) {
            return Errors.forCode(answer.errorCode());
        }
        var partition = answer.topics().get(0).partitions().get(0);
        return partition.errorCode() == 0 ? partition.committedOffset() : Errors.forCode(partition.errorCode());
    }

    private static int partitionOf(String id) {
        return StateTopic.partitionFor(id, PARTITIONS);
    }
}
