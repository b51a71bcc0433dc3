package io.highwater.broker.replicas.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.FakeControlPlane;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.QuorumState;
import io.highwater.replication.health.LocalBroker.Answer;
import io.vertx.core.Promise;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleConfirmationTest {
    private final FakeControlPlane controlPlane = new FakeControlPlane(ClusterImage.empty());
    private final CompletableFuture<Void> heartbeat = new CompletableFuture<>();
    private final Promise<Void> roles = Promise.promise();

    @ParameterizedTest
    @CsvSource({
        "nothing, WELL",
        "heartbeat, PENDING",
        "offset, PENDING",
        "image, PENDING",
        "roles, PENDING",
        "right, FAILED"
    })
    void itNeedsEachStep(String missing, Answer answer) {
        controlPlane.committed = new CompletableFuture<>();
        RoleConfirmation confirmation = new RoleConfirmation(controlPlane, () -> heartbeat, roles::future);

        if (!missing.equals("heartbeat")) {
            heartbeat.complete(null);
        }
        if (missing.equals("right")) {
            controlPlane.committed.completeExceptionally(new IllegalStateException("refused"));
        } else if (!missing.equals("offset")) {
            controlPlane.committed.complete(controlPlane.image.offset() + (missing.equals("image") ? 1 : 0));
        }
        if (!missing.equals("roles")) {
            roles.complete();
        }

        assertThat(confirmation.get()).isEqualTo(answer);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, WELL", "2, 1, FAILED", "3, 1, FAILED", "3, 2, WELL", "5, 2, FAILED", "5, 3, WELL"})
    void theControllerOnThisNodeCountsOnlyIfItReachesAMajority(int voters, int answering, Answer answer) {
        controlPlane.activeController = true;
        controlPlane.voters = IntStream.range(0, voters)
                .mapToObj(id -> new QuorumState.Voter(id, id < answering))
                .toList();
        heartbeat.complete(null);
        roles.complete();

        assertThat(new RoleConfirmation(controlPlane, () -> heartbeat, roles::future).get())
                .isEqualTo(answer);
    }
}
