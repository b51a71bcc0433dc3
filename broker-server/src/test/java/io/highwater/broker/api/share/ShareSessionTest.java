package io.highwater.broker.api.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.coordinator.share.SharePartitions;
import io.highwater.broker.coordinator.share.ShareServices;
import io.highwater.broker.coordinator.share.ShareSettings;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionRoom;
import io.highwater.coordination.delivery.DeliveryLimits;
import io.highwater.coordination.share.SharePartitionId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShareSessionTest {
    private static final String MEMBER = "member";

    /** The two connections can be on different event loops. */
    @Test
    @SuppressWarnings("NullAway") // while its state loads, a share partition uses nothing else
    void aMemberStaysIfItsFormerSessionClosesAfterTheNextHasFetched(@TempDir Path directory) throws Exception {
        var settings = new ShareSettings(new DeliveryLimits(5, 100, 1000, true, false), null, "latest", "", false);
        var all = new SharePartitions(new ShareServices(
                group -> settings, (request, state) -> new CompletableFuture<>(), null, null, null, null, null, null));
        try (PartitionRoom room = new PartitionRoom(directory)) {
            Partition partition = room.alone();
            var id = new SharePartitionId("group", partition.topicId(), 0);
            ShareSession former = new ShareSession(new ShareSessions.Member("group", MEMBER), new SessionUse(null));
            ShareSession next = new ShareSession(new ShareSessions.Member("group", MEMBER), new SessionUse(null));
            for (ShareSession session : List.of(former, next)) {
                session.update(true, Map.of(id, true), List.of());
                session.joined(id, partition, all, null);
            }

            former.close();

            assertThat(next.joined(id, partition, all, null).has(MEMBER)).isTrue();
        }
    }
}
