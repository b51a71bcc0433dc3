package io.highwater.cli.local;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.client.HttpCalls;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;

/** Asks the nodes of a cluster's folder by their ids. */
public final class NodeHttp {
    private static final Duration MAX_READY_CALL = Duration.ofSeconds(2);

    private final ClusterFolder folder;
    private final HttpCalls calls;

    public NodeHttp(ClusterFolder folder) {
        this.folder = folder;
        this.calls = new HttpCalls(
                HttpCalls.trusting(folder.security().resolve("ca.pem").toString()), true);
    }

    boolean isReady(int id) throws IOException {
        return call(id, "GET", "/readyz", MAX_READY_CALL).isPresent();
    }

    /** The body; empty if the node does not answer, or with an error. */
    public Optional<String> call(int id, String method, String path, Duration limit) throws IOException {
        String url = folder.url(id) + path;
        try {
            HttpCalls.Answer answer = calls.call(method, url, Map.of(), (int) limit.toMillis());
            return answer.status() < HttpURLConnection.HTTP_BAD_REQUEST ? Optional.of(answer.body()) : Optional.empty();
        } catch (IOException noAnswer) {
            return Optional.empty();
        } catch (KafkaException e) {
            throw new StartRefusedException("cannot use the cluster's authority: " + Reason.of(e), e);
        }
    }
}
