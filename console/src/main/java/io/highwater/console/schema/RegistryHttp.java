package io.highwater.console.schema;

import io.highwater.controlplane.pem.PemEngineFactory;
import io.highwater.scheduling.Backoff;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Timers;
import io.highwater.text.Phrases;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.jspecify.annotations.Nullable;

/** Asks the servers of a registry in turn, and waits. It follows no redirect, and repeats no text of theirs. Any thread. */
final class RegistryHttp implements AutoCloseable {
    static final int MAX_ANSWER_BYTES = 1 << 20;

    /** After so many calls in a row that no server has answered or had time for, calls fail at once for {@link #REST_MS}. */
    private static final int MAX_SILENT_CALLS = 3;

    private static final long REST_MS = 5_000;

    /** Begins a path of Apicurio's own interface. */
    static final String OF_APICURIO = "/apis/registry/v3";

    private static final Pattern APICURIO = Pattern.compile("/apis/ccompat/v\\d+$");

    /** For a registry that is busy. */
    private static final int MAX_RETRIES = 5;

    private static final Backoff BACKOFF = new Backoff(250, 2_000, 0.2);
    private static final Set<Integer> BUSY = Set.of(408, 429, 500, 502, 503, 504);

    /** So soon it uses renewed certificates. */
    private static final long CERTIFICATES_MS = 60_000;

    private final RegistrySettings settings;
    private final Clock clock;
    private final Timers timer;
    private final AtomicInteger silentCalls = new AtomicInteger();
    private volatile String lastFailure = "";
    private volatile long lastFailureMs;

    /** The server that has answered last. */
    private volatile int first;

    private @Nullable SSLSocketFactory sockets;
    private long socketsMs;

    /** @throws KafkaException if the files for TLS cannot be used */
    RegistryHttp(RegistrySettings settings, Clock clock) {
        this.settings = settings;
        this.clock = clock;
        this.timer = new Timers("highwater-schema-timer", clock);
        sockets = settings.ssl.isEmpty() ? null : readCertificates();
        socketsMs = clock.monotonicMs();
    }

    boolean isShared(String subject) {
        return settings.sharedSubjects.matcher(subject).matches();
    }

    boolean isApicurio() {
        return APICURIO.matcher(settings.servers.getFirst().address()).find();
    }

    /** Null if the registry has nothing at this path. A busy one is asked again for some seconds. */
    byte @Nullable [] get(String path) throws IOException {
        for (int retries = 0; ; retries++) {
            try {
                return askEach(path);
            } catch (Busy e) {
                if (retries == MAX_RETRIES) {
                    silentCalls.incrementAndGet();
                    throw new UndecodableException.NoAnswer(String.valueOf(e.getMessage()));
                }
            }
            try {
                clock.sleep(BACKOFF.pauseMs(retries));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new UndecodableException.NoAnswer("the lookup has ended");
            }
        }
    }

    private byte @Nullable [] askEach(String path) throws UndecodableException {
        if (silentCalls.get() >= MAX_SILENT_CALLS && clock.monotonicMs() - lastFailureMs < REST_MS) {
            throw new UndecodableException.NoAnswer(lastFailure);
        }
        String failure = "";
        boolean isSilent = true;
        boolean isBusy = false;
        int begin = first;
        for (int i = 0; i < settings.servers.size(); i++) {
            int index = (begin + i) % settings.servers.size();
            RegistrySettings.Server server = settings.servers.get(index);
            try {
                byte[] body = call(server, path);
                first = index;
                silentCalls.set(0);
                return body;
            } catch (IOException | RuntimeException e) {
                boolean hasAnswered = e instanceof UndecodableException;
                isSilent &= !hasAnswered;
                isBusy |= e instanceof Busy;
                failure = "the schema registry at " + server + " "
                        + (hasAnswered ? e.getMessage() : "does not answer: " + UndecodableException.causeOf(e));
            }
        }
        lastFailure = failure;
        lastFailureMs = clock.monotonicMs();
        if (isBusy) {
            throw new Busy(failure);
        }
        silentCalls.set(isSilent ? silentCalls.get() + 1 : 0);
        throw new UndecodableException.NoAnswer(failure);
    }

    private byte @Nullable [] call(RegistrySettings.Server server, String path) throws IOException {
        String base = path.startsWith(OF_APICURIO)
                ? APICURIO.matcher(server.address()).replaceFirst("")
                : server.address();
        var connection = (HttpURLConnection) URI.create(base + path).toURL().openConnection();
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(sockets());
            if ("".equals(settings.ssl.get(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG))) {
                secure.setHostnameVerifier((name, session) -> true); // the truststore still has to know the certificate
            }
        }
        server.headers().forEach(connection::setRequestProperty);
        connection.setRequestProperty("Accept", "application/vnd.schemaregistry.v1+json, application/json");
        connection.setRequestProperty("Connection", "close");
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(settings.connectTimeoutMs);
        connection.setReadTimeout(settings.readTimeoutMs);
        // The timeout of a read does not end headers that come byte by byte.
        long limitMs = (long) settings.connectTimeoutMs + settings.readTimeoutMs;
        Runnable cancelAlarm = timer.after(limitMs, connection::disconnect);
        try {
            int status = connection.getResponseCode();
            cancelAlarm.run();
            if (status == HttpURLConnection.HTTP_NOT_FOUND) {
                return null;
            } else if (status != HttpURLConnection.HTTP_OK) {
                String reason = "answers with status " + status + meaningOf(status);
                throw BUSY.contains(status) ? new Busy(reason) : new UndecodableException(reason);
            }
            return read(connection.getInputStream());
        } finally {
            cancelAlarm.run();
            connection.disconnect();
        }
    }

    private static String meaningOf(int status) {
        if (status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN) {
            return ", so it needs another login";
        }
        return status / 100 == 3 ? ", a redirect, which is not followed" : "";
    }

    private byte[] read(InputStream body) throws IOException {
        long deadlineMs = clock.monotonicMs() + settings.readTimeoutMs;
        var all = new ByteArrayOutputStream();
        byte[] piece = new byte[8_192];
        for (int length = body.read(piece); length >= 0; length = body.read(piece)) {
            all.write(piece, 0, length);
            if (all.size() > MAX_ANSWER_BYTES) {
                throw new UndecodableException("sends an answer of over " + Phrases.size(MAX_ANSWER_BYTES));
            } else if (clock.monotonicMs() > deadlineMs) {
                throw new IOException("its answer has not ended after " + Phrases.duration(settings.readTimeoutMs));
            }
        }
        return all.toByteArray();
    }

    private synchronized SSLSocketFactory sockets() {
        if (sockets == null || clock.monotonicMs() - socketsMs >= CERTIFICATES_MS) {
            sockets = readCertificates();
            socketsMs = clock.monotonicMs();
        }
        return sockets;
    }

    private SSLSocketFactory readCertificates() {
        try (PemEngineFactory factory = new PemEngineFactory()) {
            factory.configure(new ConfigDef().withClientSslSupport().parse(settings.ssl));
            return factory.sslContext().getSocketFactory();
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }

    private static final class Busy extends UndecodableException {
        private static final long serialVersionUID = 1L;

        Busy(String reason) {
            super(reason);
        }
    }
}
