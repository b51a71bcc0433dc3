package io.highwater.broker.api.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.api.Client;
import io.highwater.broker.api.Requests;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.coordination.share.SharePartitionId;
import io.highwater.scheduling.Clock;
import io.vertx.core.Promise;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ShareSessionLimitReachedException;
import org.apache.kafka.common.errors.ShareSessionNotFoundException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareSessionsTest {
    private static final int MAX_SESSIONS = 10;
    private static final int MAX_PARTITIONS = 100;
    private static final Uuid TOPIC = Uuid.randomUuid();

    private final MemoryPool pool = new MemoryBudget(
                    4L * MAX_PARTITIONS * ShareSessions.PARTITION_BYTES, Clock.SYSTEM, tick -> {})
            .pool(Pool.SHARE_SESSIONS);
    private final ShareSessions sessions = new ShareSessions(MAX_SESSIONS, pool);

    @Test
    void aFleetOfOneUserMayHaveTheWholePoolAndGivesItBack() {
        List<ShareMember> fleet = IntStream.range(0, MAX_SESSIONS)
                .mapToObj(i -> open("g", "m" + i, client("bob", "c" + i), MAX_PARTITIONS / MAX_SESSIONS, true))
                .toList();

        assertThat(fleet).allMatch(this::isOpen);
        assertThat(pool.usedBytes()).isEqualTo(pool.maxBytes());
        fleet.forEach(sessions::close);
        assertThat(pool.usedBytes()).isZero();
    }

    @Test
    void unknownAndForbiddenPartitionsTakeNoRoomFromReadableOnes() {
        ShareMember unreadable = open("g", "a", client("alice", "1"), MAX_PARTITIONS, false);

        ShareMember readable = open("g", "b", client("bob", "2"), MAX_PARTITIONS, true);

        assertThat(List.of(unreadable, readable)).allMatch(this::isOpen);
    }

    /** The other is another user with many connections, or the same user with one. */
    @ParameterizedTest
    @CsvSource({
        "alice, 10, 0, true", "alice, 4, 25, true", "alice, 4, 25, false",
        "bob, 10, 0, true", "bob, 4, 25, true", "bob, 4, 25, false",
        "alice, 1, 100, true", "bob, 1, 100, false"
    })
    void aClientThatFillsARoomFailsOnlyItself(String other, int count, int partitions, boolean areReadable) {
        List<ShareMember> filling = IntStream.range(0, count)
                .mapToObj(i ->
                        open("g", "m" + i, client(other, other.equals("bob") ? "0" : "c" + i), partitions, areReadable))
                .toList();

        ShareMember modest = open("g", "modest", client("bob", "own"), 1, areReadable);

        assertThatThrownBy(() -> open("g", "more", client(other, "0"), partitions, areReadable))
                .isInstanceOf(ShareSessionLimitReachedException.class);
        assertThat(isOpen(modest)).isTrue();
        assertThat(filling).filteredOn(this::isOpen).hasSize(count - 1);
    }

    @Test
    void equalClientsDoNotReplaceEachOther() {
        List<ShareMember> first = IntStream.range(0, MAX_SESSIONS)
                .mapToObj(i -> open("g", "m" + i, client("bob", "c" + i), 1, true))
                .toList();

        assertThatThrownBy(() -> open("g", "late", client("bob", "late"), 1, true))
                .hasMessageContaining("group.share.max.share.sessions=10");
        assertThat(first).allMatch(this::isOpen);
    }

    @Test
    void aLongGroupIdCountsAtItsSizeUntilItsSessionEnds() {
        String group = "g".repeat(256 * 60);
        ShareMember first = open(group, "a", client("alice", "1"), 0, true);
        assertThatThrownBy(() -> open(group, "b", client("alice", "1"), 0, true))
                .hasMessageContaining("long group id");

        sessions.close(first);

        assertThat(isOpen(open(group, "b", client("alice", "1"), 0, true))).isTrue();
    }

    private ShareMember open(String group, String id, Client client, int partitions, boolean areReadable) {
        ShareMember member = new ShareMember(group, id);
        Map<SharePartitionId, Boolean> added = new LinkedHashMap<>();
        IntStream.range(0, partitions).forEach(i -> added.put(new SharePartitionId(group, TOPIC, i), areReadable));
        sessions.update(member, sessions.of(member, 0, client), 0, added, List.of());
        return member;
    }

    private boolean isOpen(ShareMember member) {
        try {
            return sessions.of(member, ShareSessions.CLOSING_EPOCH, client("any", "any")) != null;
        } catch (ShareSessionNotFoundException e) {
            return false;
        }
    }

    private static Client client(String user, String connection) {
        Client client = Requests.client(
                connection,
                "PLAINTEXT",
                Authorizer.ALLOWS_EVERYTHING,
                Promise.<Void>promise().future());
        return client.as(client.caller().as(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user), null));
    }
}
