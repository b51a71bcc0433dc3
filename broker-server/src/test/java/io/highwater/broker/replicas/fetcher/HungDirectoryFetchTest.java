package io.highwater.broker.replicas.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.disk.DiskWorkers.Lane;
import io.highwater.broker.partition.Partition;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One fetcher serves two log directories, and the appends of one of them hang. */
class HungDirectoryFetchTest extends FetchersFixture {
    private final CountDownLatch diskWorks = new CountDownLatch(1);

    @TempDir
    Path secondDirectory;

    @Override
    Path[] logDirectories() {
        return new Path[] {directory, secondDirectory};
    }

    @AfterEach
    void releaseAppends() {
        diskWorks.countDown();
    }

    @Test
    void theOtherDirectoryIsStillFetched() throws Exception {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        for (int i = 0; i < 2; i++) {
            var unused = node.disk.submit(Lane.APPEND, partition.disk(), () -> diskWorks.await(1, TimeUnit.MINUTES));
        }
        Uuid others = node.create("others", 1).id();
        Partition other =
                Objects.requireNonNull(node.partitions.lookup("others", 0).partition());
        assertThat(other.disk()).isNotSameAs(partition.disk());
        followWithAnotherTopic(others);
        follow(LEADER, EPOCH);

        leader.answer(answer(records(0, "x".repeat(6 << 20)), 0));

        assertThat(leader.nextFetch().topics()).extracting(FetchTopic::topicId).containsExactly(others);
        assertThat(partition.logEndOffset()).isZero();
    }
}
