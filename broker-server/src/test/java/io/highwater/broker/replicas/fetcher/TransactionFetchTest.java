package io.highwater.broker.replicas.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.disk.HeldSyncs;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One of a fetcher's two partitions gets a transactional batch, whose sync is held. */
class TransactionFetchTest extends FetchersFixture {
    private final HeldSyncs disk = new HeldSyncs();

    @AfterEach
    void releaseSyncs() {
        disk.allowAll();
    }

    @Test
    void theOtherPartitionIsFetchedMeanwhileAndTheEndOfTheSyncEndsThatFetch() throws IOException {
        node.config.applyDynamic(Map.of("highwater.transaction.flush.enable", "true"), Map.of());
        node.partitions.applied().await();
        follow(LEADER, EPOCH);
        leader.nextFetch();
        leader.answer(answer(records(0, "plain"), 0));
        leader.nextFetch();
        Uuid others = node.create("others", 1).id();
        followWithAnotherTopic(others);
        follow(LEADER, EPOCH);
        partition.disk().setFaults(disk);

        leader.answer(answer(
                MemoryRecords.withTransactionalRecords(
                        1, Compression.NONE, 7, (short) 0, 0, EPOCH, new SimpleRecord(new byte[1])),
                1));

        FetchRequestData duringSync = leader.nextFetch();
        assertThat(duringSync.topics()).extracting(FetchTopic::topicId).containsExactly(others);
        disk.awaitBegun(1);
        disk.allowAll();
        assertThat(leader.read()).isInstanceOf(ApiVersionsRequestData.class);
    }
}
