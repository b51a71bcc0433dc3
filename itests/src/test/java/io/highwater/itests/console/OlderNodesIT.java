package io.highwater.itests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Commands of step mode as a node of release 151b9bd sends them. */
class OlderNodesIT {
    @Test
    @HighwaterCluster(config = {"highwater.http.port=0", "highwater.step.enabled=true"})
    void aCommandIsRun(HighwaterTestCluster cluster) {
        assertThat(hold(cluster).body()).contains("\"brokerId\":1", "\"holding\":[2]");
    }

    @Test
    @HighwaterCluster(
            config = {
                "highwater.http.port=0",
                "highwater.step.enabled=true",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:ANONYMOUS"
            })
    void withAnAuthorizerTheRouteForReadingRunsNoCommand(HighwaterTestCluster cluster) {
        assertThat(hold(cluster).statusCode()).isEqualTo(403);
        assertThat(Http.objects(Http.json(cluster.broker(1), "/api/step"), "holding"))
                .isEmpty();
    }

    private static HttpResponse<String> hold(HighwaterTestCluster cluster) {
        return Http.send(HttpRequest.newBuilder(Http.uri(cluster.broker(1), "/api/local"))
                .timeout(Duration.ofSeconds(30))
                .POST(HttpRequest.BodyPublishers.ofString("{\"step\":{\"verb\":\"hold\",\"follower\":2}}"))
                .build());
    }
}
