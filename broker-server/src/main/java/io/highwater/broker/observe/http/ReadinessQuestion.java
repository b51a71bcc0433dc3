package io.highwater.broker.observe.http;

import io.highwater.broker.peer.HostResolver;
import io.highwater.controlplane.Hosts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Asks a node for {@code /readyz?verbose} from a command. It sends no password, because that route needs none. */
public final class ReadinessQuestion {
    private static final int TIMEOUT_SECONDS = 20;

    private ReadinessQuestion() {}

    /**
     * Waits for the answer.
     *
     * @param security that of the node, for the certificates to trust
     * @return whether it is ready, and then its conditions
     */
    public static List<String> ask(HttpSecurity security, String host, int port, boolean isEncrypted)
            throws IOException, InterruptedException {
        HttpClientOptions options = new HttpClientOptions();
        security.secure(options);
        Vertx vertx = Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
        try {
            HttpClient client = vertx.createHttpClient(options);
            RequestOptions request = new RequestOptions()
                    .setHost(Hosts.inUrl(host))
                    .setPort(port)
                    .setSsl(isEncrypted)
                    .setURI("/readyz?" + HttpEndpoint.VERBOSE);
            Future<Buffer> body = new HostResolver(vertx)
                    .connect(
                            Hosts.plain(host),
                            address -> client.request(new RequestOptions(request)
                                            .setServer(SocketAddress.inetSocketAddress(port, Hosts.inUrl(address))))
                                    .compose(asked -> asked.send().compose(HttpClientResponse::body)));
            List<String> lines = body.toCompletionStage()
                    .toCompletableFuture()
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .toString()
                    .lines()
                    .toList();
            if (lines.isEmpty() || !lines.get(0).matches("ready|not ready: .*")) {
                throw new IOException("it does not answer as Highwater does");
            }
            return lines;
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()).replaceFirst("^\\S+: ", ""), e);
        } catch (TimeoutException e) {
            throw new IOException("no answer came within " + TIMEOUT_SECONDS + " s", e);
        } finally {
            vertx.close().await();
        }
    }
}
