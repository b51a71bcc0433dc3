package io.highwater.itests.released;

import static io.highwater.itests.released.BuildCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.released.IdsInDoubt.Holder;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.RawRequests;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A directory opens whole if a release has noted a power loss in it, and in its metadata. */
@Tag("long")
class ReleasedPowerLossIT {
    @ParameterizedTest
    @MethodSource("io.highwater.itests.released.Release#withPowerLoss")
    void aNewProducerTakesTheIdAndFencesTheOneFromBeforeTheLoss(Release release, @TempDir Path directory)
            throws Exception {
        Holder former = PowerLoss.holder(release);
        try (BuildCluster cluster = new BuildCluster(Build.current(), directory)) {
            Archives.unpack(release.file(PowerLoss.DATA), cluster.node(1).data());
            String address = cluster.startFirst(Map.of()).address();
            eventually()
                    .alias("the coordinator has loaded the id")
                    .until(() -> !cluster.admin().listTransactions().all().get().isEmpty());

            IdsInDoubt.commit(address, former.id());

            assertThat(commit(address, former)).isEqualTo(Errors.PRODUCER_FENCED);
            assertThat(Clients.readCommittedValues(address, IdsInDoubt.TOPIC))
                    .isEqualTo(List.of(former.id(), former.id()));
        }
    }

    private static Errors commit(String address, Holder holder) {
        EndTxnRequestData data = new EndTxnRequestData()
                .setTransactionalId(holder.id())
                .setProducerId(holder.producerId())
                .setProducerEpoch(holder.epoch())
                .setCommitted(true);
        return RawRequests.ask(address, new EndTxnRequest.Builder(data, false).build(), EndTxnResponse.class)
                .error();
    }
}
