package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.Requests;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.time.Duration;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class QuorumCallersTest {
    private static final Duration LISTENS = Duration.ofSeconds(3);

    @Test
    @Tag("long")
    void itListensForTheWholeTimeAfterALateFirstResponse() throws InterruptedException {
        QuorumCallers callers = new QuorumCallers(Clock.SYSTEM);
        var client = Requests.client("1", "CONTROLLER", Authorizer.ALLOWS_EVERYTHING, Future.succeededFuture());
        ApiRequest request = new ApiRequest(
                ApiKeys.API_VERSIONS, new RequestHeaderData(), new ApiVersionsRequestData(), 0, client, 0, () -> {});
        Thread listener = new Thread(callers::await);
        long startNanos = System.nanoTime();
        listener.start();
        await().pollDelay(LISTENS.dividedBy(10)).until(() -> listener.getState() != Thread.State.RUNNABLE);

        long responseNanos = System.nanoTime();
        var unused = callers.intercept(request, Runnable::run, Future::succeededFuture);
        assumeTrue(System.nanoTime() - startNanos < LISTENS.toNanos(), "the machine has paused");
        listener.join();

        assertThat(Duration.ofNanos(System.nanoTime() - responseNanos)).isGreaterThanOrEqualTo(LISTENS);
    }
}
