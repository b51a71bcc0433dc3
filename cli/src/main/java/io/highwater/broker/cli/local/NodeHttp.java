package io.highwater.broker.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Calls the HTTP ports of a cluster's nodes, never through a proxy. */
public final class NodeHttp {
    private static final Duration MAX_READY_CALL = Duration.ofSeconds(2);
    private static final int MAX_BODY_BYTES = 1 << 20;

    private final ClusterFolder folder;
    private @Nullable SSLSocketFactory tls;

    public NodeHttp(ClusterFolder folder) {
        this.folder = folder;
    }

    boolean isReady(int id) throws IOException {
        return call(id, "GET", "/readyz", MAX_READY_CALL).isPresent();
    }

    /** The body; empty if the node does not answer, or with an error. */
    public Optional<String> call(int id, String method, String path, Duration limit) throws IOException {
        var connection =
                (HttpURLConnection) URI.create(folder.url(id) + path).toURL().openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection secured) {
            if (tls == null) {
                tls = new ClusterAuthority(folder).trustingSockets();
            }
            secured.setSSLSocketFactory(tls);
        }
        connection.setRequestMethod(method);
        connection.setRequestProperty("Connection", "close");
        connection.setConnectTimeout((int) limit.toMillis());
        connection.setReadTimeout((int) limit.toMillis());
        try (InputStream body = connection.getInputStream()) {
            return Optional.of(new String(body.readNBytes(MAX_BODY_BYTES), UTF_8));
        } catch (IOException noAnswer) {
            return Optional.empty();
        } finally {
            connection.disconnect();
        }
    }
}
