package io.highwater.console.schema;

import static io.highwater.harness.StandInRegistry.framed;
import static io.highwater.harness.StandInRegistry.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import io.highwater.broker.security.TestCertificates;
import io.highwater.controlplane.pem.PemEngineFactory;
import io.highwater.harness.StandInRegistry;
import io.highwater.scheduling.Clock;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import javax.net.ssl.SSLParameters;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaRegistryTest {
    private static final String FIRST = "/schemas/ids/1";

    private final StandInRegistry server = new StandInRegistry();
    private final List<AutoCloseable> opened = new ArrayList<>(List.of(server));
    private final AtomicLong skippedMs = new AtomicLong();
    private volatile long stepMs;
    private final Clock clock = new Clock() {
        @Override
        public long wallMs() {
            return 0;
        }

        @Override
        public long monotonicMs() {
            return skippedMs.addAndGet(stepMs);
        }

        @Override
        public void sleep(long ms) {
            skippedMs.addAndGet(ms);
        }
    };

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void neitherASchemaNorItsAbsenceIsRememberedForEver() {
        RecordDecoder decoder = decoder(server.url(), Map.of());
        assertThat(value(decoder, 1)).isEqualTo("the schema registry has no schema id 1");

        server.register(1, "s", "AVRO", "'int'");
        assertThat(value(decoder, 1)).contains("has no schema");
        skippedMs.addAndGet(SchemaRegistry.FAILURE_MS);
        assertThat(value(decoder, 1)).isEqualTo("0");

        server.register(1, "s", "AVRO", "'boolean'");
        assertThat(value(decoder, 1)).isEqualTo("0");
        skippedMs.addAndGet(SchemaRegistry.SCHEMA_MS);
        assertThat(value(decoder, 1)).isEqualTo("false");
    }

    @ParameterizedTest
    @CsvSource({"429, 5, true", "503, 1, true", "429, 6, false", "401, 1, false"})
    void aBusyRegistryIsAskedAgain(int status, int times, boolean isDecoded) {
        server.on(
                FIRST,
                exchange -> reply(
                        exchange,
                        server.requests().size() > times ? 200 : status,
                        StandInRegistry.answer("AVRO", "'int'")));

        assertThat(value(decoder(server.url(), Map.of()), 1))
                .contains(isDecoded ? "0" : "status " + status)
                .hasSizeLessThan(isDecoded ? 2 : 200);
    }

    @Test
    void aKnownSchemaOutlivesAnOutageOfAnyLength() {
        RecordDecoder decoder = decoder(server.url(), Map.of());
        server.register(1, "s", "AVRO", "'int'");
        assertThat(value(decoder, 1)).isEqualTo("0");
        server.close();

        for (int hour = 0; hour < 3; hour++) {
            skippedMs.addAndGet(3_600_000);
            assertThat(value(decoder, 2)).contains("does not answer");
            assertThat(value(decoder, 1)).isEqualTo("0");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "t-value, '', true",
        "t-key, '', true",
        "t-shop.Order, '', true",
        ":.eu:t-value, '', true",
        "t-roll-value, '', false",
        "payroll-value, '', false",
        "shop.Order, '', false",
        "shop.Order, shop[.].*, true",
        "bank.Loan, shop[.].*, false"
    })
    void thePageUsesOnlySchemasThatAreListedForTheTopic(String subject, String shared, boolean isUsed) {
        server.register(1, subject, "AVRO", "'int'");
        SchemaRegistry registry = new SchemaRegistry(
                new RegistrySettings("", Map.of("url", server.url(), "shared.subjects", shared)),
                SchemaRegistry.Use.SHOWING,
                1 << 20,
                clock);
        opened.add(registry);

        assertThat(value(new RecordDecoder(registry, "t"), 1))
                .matches(isUsed ? "0" : ".*has no schema id 1 for this topic.*");
    }

    @Test
    void aLargeSchemaThatIsBeingParsedHoldsUpNoSmallOne() {
        server.register(1, "s", "AVRO", "'int'");

        synchronized (SchemaLoader.PARSING_LARGE) {
            assertThat(value(decoder(server.url(), Map.of()), 1)).isEqualTo("0");
        }
    }

    @Test
    void aSlowSearchMissesNoResultThatItHasAskedFor() {
        SchemaRegistry registry = new SchemaRegistry(
                RegistrySettings.ofClient(Map.of(), server.url()), SchemaRegistry.Use.DECODING, 1 << 20, clock);
        opened.add(registry);
        assertThat(value(new RecordDecoder(registry, "t"), 1)).contains("has no schema");
        server.register(1, "s", "AVRO", "'int'");
        skippedMs.addAndGet(SchemaRegistry.SCHEMA_MS - 1);
        assertThat(value(new RecordDecoder(registry, "t"), 2)).contains("has no schema");

        assertThat(value(new RecordDecoder(registry, "t", skippedMs.get()), 1)).contains("has no schema");
        RecordDecoder later = new RecordDecoder(registry, "t", skippedMs.incrementAndGet());
        assertThat(value(later, 1)).isIn("0", "the schema registry has not answered yet");
        later.lookups().join();
        assertThat(value(later, 1)).isEqualTo("0");
    }

    @Test
    void theRememberedSchemasHaveALimit() {
        RecordDecoder decoder = decoder(server.url(), Map.of());
        IntStream.rangeClosed(1, 3).forEach(id -> server.register(id, "s", "AVRO", "'int'" + " ".repeat(800_000)));

        assertThat(List.of(value(decoder, 1), value(decoder, 2))).containsOnly("0");
        assertThat(value(decoder, 3)).contains("the schemas of the last minute have over");
        skippedMs.addAndGet(SchemaRegistry.SCHEMA_MS);
        assertThat(value(decoder, 3)).isEqualTo("0");
    }

    @ParameterizedTest
    @CsvSource({
        "basic.auth.user.info, u:secret, Basic dTpzZWNyZXQ=",
        "schema.registry.basic.auth.user.info, u:secret, Basic dTpzZWNyZXQ=",
        "url, u:s%65cret@, Basic dTpzZWNyZXQ=",
        "bearer.auth.token, secret, Bearer secret"
    })
    void aLoginIsSentButNeitherShownNorRedirected(String name, String value, String sent) {
        server.on(FIRST, exchange -> reply(exchange, 401, "secret is wrong"));
        server.on("/schemas/ids/2", exchange -> reply(exchange, 200, "secret is no JSON"));
        server.on("/schemas/ids/3", exchange -> {
            exchange.getResponseHeaders().add("Location", server.url() + "/elsewhere");
            reply(exchange, 307, "");
        });
        RecordDecoder decoder = name.equals("url")
                ? decoder(server.url().replace("//", "//" + value), Map.of())
                : decoder(server.url(), Map.of(name, value));

        assertThat(value(decoder, 1) + value(decoder, 2) + value(decoder, 3))
                .contains("status 401", "has no schema", "a redirect")
                .doesNotContain("cret");
        assertThat(server.requests()).hasSize(3).allMatch(each -> each.endsWith(sent));
    }

    @ParameterizedTest
    @CsvSource({
        "schema.registry.ssl.truststore.locaton, secret",
        "bearer.auth.client.secret, secret",
        "bearer.auth.credentials.source, OAUTHBEARER",
        "basic.auth.credentials.source, SASL_INHERIT",
        "basic.auth.user.info, secret",
        "proxy.host, secret",
        "schema.registry.url, u:secret@127.0.0.1",
        "schema.registry.url, http://u:secret/x@127.0.0.1",
        "schema.registry.url, http://u:secret x@127.0.0.1",
        "schema.registry.url, http://u:secret%@127.0.0.1",
        "schema.registry.url, http://127.0.0.1?key=secret"
    })
    void aWrongSettingIsNamedWithoutItsValue(String name, String value) {
        Map<String, String> settings = new HashMap<>(Map.of("schema.registry.url", server.url()));
        settings.put(name, value);

        assertThatThrownBy(() -> RegistrySettings.ofClient(settings, null))
                .hasMessageStartingWith(name + " ")
                .satisfies(
                        e -> assertThat(e.getMessage().substring(name.length())).doesNotContain("secret"));
    }

    @Test
    void anotherServerAnswersForOneThatFails() {
        StandInRegistry other = new StandInRegistry();
        opened.add(other);
        server.on(FIRST, exchange -> reply(exchange, 503, ""));
        other.register(1, "s", "AVRO", "'int'");

        assertThat(value(decoder(server.url() + ", " + other.url() + "/", Map.of()), 1))
                .isEqualTo("0");
    }

    @ParameterizedTest
    @CsvSource({"0, an answer of over 1.0 MiB", "1000, has not ended"})
    void anEndlessAnswerIsGivenUp(int msForEachPiece, String reason) {
        stepMs = msForEachPiece;
        server.on(FIRST, exchange -> {
            exchange.sendResponseHeaders(200, 0);
            while (true) {
                exchange.getResponseBody().write(new byte[4_096]);
            }
        });

        assertThat(value(decoder(server.url(), Map.of()), 1)).contains(reason);
    }

    @Test
    void aSilentRegistryIsNotAskedForEachId() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        opened.add(0, () -> end.complete(null));
        IntStream.rangeClosed(1, 20).forEach(id -> server.on("/schemas/ids/" + id, exchange -> end.join()));
        RecordDecoder decoder = decoder(server.url(), Map.of("http.read.timeout.ms", "50"));

        IntStream.rangeClosed(1, 20)
                .forEach(id -> assertThat(value(decoder, id)).contains("does not answer"));
        assertThat(server.requests()).hasSizeLessThanOrEqualTo(3);
    }

    @Test
    void bothSidesOfTlsAreChecked(@TempDir Path directory) {
        TestCertificates authority = new TestCertificates(directory);
        String url = secure(authority.issue("registry").pemSettings());
        String misnamed = secure(authority.forHost("other", "other.invalid").pemSettings());
        Map<String, String> pem = prefixed(authority.issue("client").pemSettings());
        Map<String, String> trusting = new HashMap<>(pem);
        trusting.keySet().removeIf(name -> name.contains("ssl.key"));

        assertThat(value(decoder(url, pem), 1)).isEqualTo("0");
        assertThat(value(decoder(url, prefixed(authority.issue("client").pkcs12Settings())), 1))
                .isEqualTo("0");
        assertThat(value(decoder(url, trusting), 1)).contains("does not answer");
        assertThat(value(decoder(url, Map.of()), 1)).contains("does not answer");
        assertThat(value(decoder(misnamed, pem), 1)).contains("does not answer");
        pem.put("schema.registry.ssl.endpoint.identification.algorithm", "");
        assertThat(value(decoder(misnamed, pem), 1)).isEqualTo("0");
    }

    private String secure(Map<String, String> settings) {
        try (PemEngineFactory factory = new PemEngineFactory()) {
            factory.configure(new ConfigDef().withClientSslSupport().parse(settings));
            StandInRegistry secure = new StandInRegistry(new HttpsConfigurator(factory.sslContext()) {
                @Override
                public void configure(HttpsParameters parameters) {
                    SSLParameters mutual = getSSLContext().getDefaultSSLParameters();
                    mutual.setNeedClientAuth(true);
                    parameters.setSSLParameters(mutual);
                }
            });
            opened.add(secure);
            secure.register(1, "s", "AVRO", "'int'");
            return secure.url();
        }
    }

    private static Map<String, String> prefixed(Map<String, String> settings) {
        Map<String, String> prefixed = new HashMap<>();
        settings.forEach((name, value) -> prefixed.put("schema.registry." + name, value));
        return prefixed;
    }

    private RecordDecoder decoder(String url, Map<String, String> settings) {
        SchemaRegistry registry = new SchemaRegistry(
                RegistrySettings.ofClient(settings, url), SchemaRegistry.Use.DECODING, 2 << 20, clock);
        opened.add(registry);
        return new RecordDecoder(registry, "t");
    }

    private static String value(RecordDecoder decoder, int id) {
        return RecordDecoderTest.text(
                decoder.decode(false, ByteBuffer.wrap(framed(id, "00")), null, RecordDecoderTest.NO_HEADERS));
    }
}
