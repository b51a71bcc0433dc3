package io.highwater.broker.observe.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.security.TlsLimits;
import io.highwater.scheduling.Clock;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpSecurityTest {
    private final Vertx vertx = Vertx.vertx();
    private final Metrics metrics = new Metrics(1, TestMetrics.USUAL);

    @AfterEach
    void close() {
        vertx.close()
                .toCompletionStage()
                .toCompletableFuture()
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }

    @Test
    void withoutTheTokenThereIsOnlyHealth() throws Exception {
        String base = "http://127.0.0.1:" + start(new HttpSecurity("secret", null, null, null, Set.of()));
        HttpClient client = HttpClient.newHttpClient();

        assertThat(get(client, base + "/metrics", "").statusCode()).isEqualTo(401);
        assertThat(get(client, base + "/metrics", "Bearer wrong").statusCode()).isEqualTo(401);
        assertThat(get(client, base + "/metrics?token=secret", "").statusCode()).isEqualTo(401);
        assertThat(get(client, base + "/healthz", "").statusCode()).isEqualTo(200);
        assertThat(get(client, base + "/metrics", "Bearer secret").statusCode()).isEqualTo(200);
    }

    /** A page can have its own name point here, and the browser then lets it read the answers. */
    @Test
    void aForeignNameGetsNothingOnLoopback() throws Exception {
        int open = start(HttpSecurity.NONE);
        int withToken = start(new HttpSecurity("secret", null, null, null, Set.of()));

        assertThat(statusFor(open, "/", "evil.example")).contains(" 403 ");
        assertThat(statusFor(open, "/api/groups", "evil.example")).contains(" 403 ");
        assertThat(statusFor(open, "/api/groups", "localhost")).contains(" 404 "); // past the guard
        assertThat(statusFor(open, "/metrics", "broker1")).contains(" 403 ");
        assertThat(statusFor(open, "/readyz", "broker1")).contains(" 403 ");
        assertThat(statusFor(withToken, "/api/groups", "broker1")).contains(" 401 ");
    }

    @Test
    void scrapesAndProbesFromOtherMachinesMayUseAnyName() throws Exception {
        int port = endpoint(HttpSecurity.NONE)
                .start(vertx.getOrCreateContext(), "0.0.0.0", 0)
                .await();

        assertThat(statusFor(port, "/metrics", "broker1")).contains(" 200 ");
        assertThat(statusFor(port, "/readyz", "broker1")).contains(" 200 ");
        assertThat(statusFor(port, "/api/groups", "broker1")).contains(" 403 ");
    }

    @Test
    void aTokenForScrapesFollowsItsFileAndGivesNothingElse(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("token"), "first\n");
        MetricsToken token = new MetricsToken(file);
        HttpEndpoint endpoint = endpoint(new HttpSecurity("secret", null, null, null, Set.of()));
        endpoint.admitScrapesWith(token);
        String base = "http://127.0.0.1:"
                + endpoint.start(vertx.getOrCreateContext(), "127.0.0.1", 0).await();
        HttpClient client = HttpClient.newHttpClient();
        assertThat(get(client, base + "/metrics", "Bearer first").statusCode()).isEqualTo(200);
        assertThat(get(client, base + "/api/groups", "Bearer first").statusCode())
                .isEqualTo(401);

        Files.writeString(file, "second");
        token.renew();
        Files.writeString(file, "\n");
        assertThatThrownBy(token::renew).hasMessageContaining("must have one token");
        Files.delete(file);
        assertThatThrownBy(token::renew).hasMessageContaining("is not a file");

        assertThat(get(client, base + "/metrics", "Bearer first").statusCode()).isEqualTo(401);
        assertThat(get(client, base + "/metrics", "Bearer second").statusCode()).isEqualTo(200);
    }

    private HttpEndpoint endpoint(HttpSecurity security) {
        return new HttpEndpoint(
                vertx,
                new Metrics(1, TestMetrics.USUAL),
                () -> null,
                security,
                null,
                List.of(),
                MemoryBudget.ofProcess(Clock.SYSTEM));
    }

    private static String statusFor(int port, String path, String host) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: " + host + ":" + port + "\r\n\r\n").getBytes(US_ASCII));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
        }
    }

    @Test
    void aBrowserTurnsTheTokenIntoACookieThatPagesCannotRead() throws Exception {
        String base = "http://127.0.0.1:" + start(new HttpSecurity("secret", null, null, null, Set.of()));
        HttpClient client = HttpClient.newHttpClient();

        HttpResponse<String> welcome = get(client, base + "/?token=secret", "");
        String cookie = welcome.headers().firstValue("Set-Cookie").orElse("");
        HttpRequest withCookie = HttpRequest.newBuilder(URI.create(base + "/metrics"))
                .header("Cookie", cookie.split(";", 2)[0])
                .build();

        assertThat(welcome.statusCode()).isEqualTo(303);
        assertThat(cookie).containsIgnoringCase("HttpOnly").contains("SameSite=Strict");
        assertThat(client.send(withCookie, HttpResponse.BodyHandlers.ofString()).statusCode())
                .isEqualTo(200);
    }

    @Test
    void aCertificateMakesItHttps(@TempDir Path directory) throws Exception {
        X509Bundle certificate = certificate(directory);
        int port = start(withCertificate(directory));

        assertThat(get(trusting(certificate), "https://127.0.0.1:" + port + "/healthz", "")
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void aNewCertificateInTheSameFilesIsUsed(@TempDir Path directory) throws Exception {
        certificate(directory);
        HttpEndpoint http = new HttpEndpoint(
                vertx,
                metrics,
                () -> null,
                withCertificate(directory),
                null,
                List.of(),
                MemoryBudget.ofProcess(Clock.SYSTEM));
        int port = wait(http.start(vertx.getOrCreateContext(), "127.0.0.1", 0));
        HttpClient client = trusting(certificate(directory));

        http.renewCertificates();

        await().ignoreException(SSLHandshakeException.class)
                .until(() -> get(client, "https://127.0.0.1:" + port + "/healthz", "")
                                .statusCode()
                        == 200);
    }

    @Test
    void handshakesDoNotRunOnTheEventLoops(@TempDir Path directory) throws Exception {
        certificate(directory);
        HttpServerOptions options = new HttpServerOptions();

        withCertificate(directory).secure(options);

        assertThat(options.getSslEngineOptions().getUseWorkerThread()).isTrue();
    }

    @Test
    void aCertificateWithoutItsKeyIsNotUsed(@TempDir Path directory) throws Exception {
        X509Bundle old = certificate(directory);
        HttpEndpoint http = new HttpEndpoint(
                vertx,
                metrics,
                () -> null,
                withCertificate(directory),
                null,
                List.of(),
                MemoryBudget.ofProcess(Clock.SYSTEM));
        int port = wait(http.start(vertx.getOrCreateContext(), "127.0.0.1", 0));
        certificate(directory);
        Files.writeString(directory.resolve("key.pem"), old.getPrivateKeyPEM());

        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(http::renewCertificates)
                .withMessageContaining("key does not belong");

        assertThat(get(trusting(old), "https://127.0.0.1:" + port + "/healthz", "")
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void theKeyOfAnotherCertificateStopsTheStart(@TempDir Path directory) throws Exception {
        X509Bundle other = certificate(directory);
        certificate(directory);
        Files.writeString(directory.resolve("key.pem"), other.getPrivateKeyPEM());

        assertThatThrownBy(() -> start(withCertificate(directory))).hasMessageContaining("key does not belong");
    }

    @Test
    void theProtocolsAndSuitesOfTheListenerHold(@TempDir Path directory) throws Exception {
        HttpClient client = trusting(certificate(directory));
        HttpSecurity files = withCertificate(directory);
        String suite = "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384";
        TlsLimits limits = new TlsLimits(List.of("TLSv1.2"), List.of("TLS_AES_256_GCM_SHA384", suite));

        int port = start(new HttpSecurity(null, files.certificate(), files.key(), null, Set.of(), null, null, limits));

        assertThat(get(client, "https://127.0.0.1:" + port + "/healthz", "")
                        .sslSession()
                        .map(SSLSession::getCipherSuite))
                .contains(suite);
    }

    private static HttpSecurity withCertificate(Path directory) {
        return new HttpSecurity(
                null,
                directory.resolve("certificate.pem").toString(),
                directory.resolve("key.pem").toString(),
                null,
                Set.of());
    }

    /** Writes a new one. */
    private static X509Bundle certificate(Path directory) throws Exception {
        X509Bundle made = new CertificateBuilder()
                .ecp256()
                .subject("CN=127.0.0.1")
                .addSanIpAddress("127.0.0.1")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(directory.resolve("certificate.pem"), made.getCertificatePEM());
        Files.writeString(directory.resolve("key.pem"), made.getPrivateKeyPEM());
        return made;
    }

    private static HttpClient trusting(X509Bundle certificate) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, certificate.toTrustManagerFactory().getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(context).build();
    }

    private int start(HttpSecurity security) {
        return wait(new HttpEndpoint(
                        vertx, metrics, () -> null, security, null, List.of(), MemoryBudget.ofProcess(Clock.SYSTEM))
                .start(vertx.getOrCreateContext(), "127.0.0.1", 0));
    }

    private static <T> T wait(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }

    private static HttpResponse<String> get(HttpClient client, String uri, String authorization)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(uri));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
