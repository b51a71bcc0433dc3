package io.highwater.itests.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.released.IdsInDoubt.Holder;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.RawRequests;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The doubts that a release has stored about transactional ids still count. */
@Tag("long")
class ReleasedIdsInDoubtIT {
    @ParameterizedTest
    @MethodSource("io.highwater.itests.released.Release#withBackups")
    void formerHoldersStayFencedWhileNewProducersCommit(Release release, @TempDir Path directory) throws Exception {
        List<Holder> holders = new ArrayList<>(IdsInDoubt.holders(release));
        try (BuildCluster cluster = new BuildCluster(Build.current(), directory)) {
            Archives.unpack(release.file(IdsInDoubt.DATA), cluster.data(1));
            String address = cluster.startFirst(Map.of()).address();
            cluster.admin().listConsumerGroupOffsets("readers").all().get(); // creates the topic of groups

            Holder next = IdsInDoubt.commit(address, IdsInDoubt.WAITING);

            assertThat(holders)
                    .as("an id in doubt gets a new producer id")
                    .noneMatch(former -> former.producerId() == next.producerId());
            holders.subList(0, 2).forEach(former -> assertFenced(address, former));
            holders.add(next);
            for (Runnable end : List.<Runnable>of(cluster::stopFirst, cluster::killFirst)) {
                end.run();
                cluster.startFirst(Map.of());
                List<Holder> newest = List.of(
                        IdsInDoubt.commit(address, IdsInDoubt.REPLACED),
                        IdsInDoubt.commit(address, IdsInDoubt.WAITING));
                holders.forEach(former -> assertFenced(address, former));
                holders.addAll(newest);
            }
            assertThat(Clients.readCommittedValues(address, IdsInDoubt.TOPIC))
                    .isEqualTo(holders.stream().map(Holder::id).toList());
        }
    }

    private static void assertFenced(String address, Holder former) {
        List<AbstractRequest> requests = new ArrayList<>();
        requests.add(new AddOffsetsToTxnRequest.Builder(new AddOffsetsToTxnRequestData()
                        .setTransactionalId(former.id())
                        .setProducerId(former.producerId())
                        .setProducerEpoch(former.epoch())
                        .setGroupId("readers"))
                .build());
        requests.add(new InitProducerIdRequest.Builder(new InitProducerIdRequestData()
                        .setTransactionalId(former.id())
                        .setProducerId(former.producerId())
                        .setProducerEpoch(former.epoch())
                        .setTransactionTimeoutMs(60_000))
                .build());
        for (boolean commits : List.of(true, false)) {
            for (boolean isVersion2 : List.of(true, false)) {
                requests.add(new EndTxnRequest.Builder(
                                new EndTxnRequestData()
                                        .setTransactionalId(former.id())
                                        .setProducerId(former.producerId())
                                        .setProducerEpoch(former.epoch())
                                        .setCommitted(commits),
                                isVersion2)
                        .build());
            }
        }
        for (AbstractRequest request : requests) {
            assertThat(RawRequests.ask(address, request, AbstractResponse.class).errorCounts())
                    .as("%s", request)
                    .containsOnlyKeys(Errors.PRODUCER_FENCED);
        }
    }
}
