package io.highwater.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.inspection.CertificateValidity;
import io.highwater.broker.inspection.RefusedRenewal;
import io.highwater.broker.time.SkippingClock;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CertificatesTest {
    private static final String LOCATION = "listener.name.inside.ssl.keystore.location";

    @TempDir
    Path directory;

    private SkippingClock clock = new SkippingClock();
    private TestCertificates authority;
    private TestCertificate broker;
    private Certificates certificates;
    private TlsEngines engines;

    @BeforeEach
    void start() {
        authority = new TestCertificates(directory);
        broker = authority.issue("broker");
        BrokerConfig config = config(broker.pem());
        certificates = new Certificates(config, clock);
        engines = TlsEngines.server(config, new ListenerEndpoint("INSIDE", SecurityProtocol.SSL, "", 0));
        certificates.add("INSIDE", engines);
    }

    @AfterEach
    void stop() {
        certificates.close();
        engines.close();
    }

    private BrokerConfig config(Path keystore, String... more) {
        Map<String, String> settings = new HashMap<>(broker.pemSettings());
        settings.putAll(Map.of(
                "process.roles",
                "broker,controller",
                "node.id",
                "1",
                "controller.quorum.voters",
                "1@localhost:9093",
                "listeners",
                "INSIDE://:9092,CONTROLLER://:9093",
                "inter.broker.listener.name",
                "INSIDE",
                "listener.security.protocol.map",
                "INSIDE:SSL,CONTROLLER:PLAINTEXT",
                "controller.listener.names",
                "CONTROLLER",
                LOCATION,
                keystore.toString()));
        for (int i = 0; i < more.length; i += 2) {
            settings.put(more[i], more[i + 1]);
        }
        return BrokerConfig.of(settings);
    }

    @Test
    void aChangedFileIsNoticed() throws IOException {
        String before = engines.describe();

        TestCertificate renewed = authority.endingIn("broker", 30);
        Files.move(renewed.pem(), broker.pem(), StandardCopyOption.REPLACE_EXISTING);

        clock.skipUntil(Certificates.LOOK_EVERY_MS, () -> !engines.describe().equals(before));
        assertThat(engines.describe()).startsWith("CN=broker until ");
    }

    @Test
    void aProvidedCertificateIsFollowedAlsoAfterDynamicSettingsAndAMissingFileIsNamed() throws IOException {
        Map<String, String> settings = new HashMap<>(config(broker.pem()).fromFile());
        settings.keySet().removeIf(name -> name.endsWith("ssl.keystore.location"));
        settings.put("config.providers", "dir");
        settings.put("config.providers.dir.class", DirectoryConfigProvider.class.getName());
        settings.put("ssl.keystore.key", "${dir:" + directory + ":broker.pem}");
        settings.put("ssl.keystore.certificate.chain", settings.get("ssl.keystore.key"));
        BrokerConfig atStart = BrokerConfig.of(settings);
        stop();
        clock = new SkippingClock();
        certificates = new Certificates(atStart, clock);
        engines = TlsEngines.server(atStart, new ListenerEndpoint("INSIDE", SecurityProtocol.SSL, "", 0));
        certificates.add("INSIDE", engines);
        String before = engines.describe();

        Files.delete(broker.pem());
        clock.skipUntil(
                Certificates.LOOK_EVERY_MS, () -> !certificates.refused().isEmpty());
        assertThat(certificates.refused().toString()).contains("there is no file for", "broker.pem");
        assertThat(engines.describe()).isEqualTo(before);

        Files.move(authority.endingIn("broker", 30).pem(), broker.pem());
        clock.skipUntil(Certificates.LOOK_EVERY_MS, () -> !engines.describe().equals(before));
        String renewed = engines.describe();
        certificates
                .use(atStart.withDynamic(Map.of(), Map.of("listener.name.inside.ssl.client.auth", "none")))
                .join();

        assertThat(engines.describe()).isEqualTo(renewed);
        assertThat(certificates.refused()).isEmpty();
    }

    @Test
    void theWholeChainInUseIsKnownUntilItsListenerCloses() throws IOException {
        Path renewed = authority.endingIn("broker", 3).pem();
        Files.writeString(renewed, Files.readString(authority.authority()), StandardOpenOption.APPEND);

        certificates
                .use(config(Files.move(renewed, directory.resolve("renewed.pem"))))
                .join();

        assertThat(certificates.inUse())
                .hasSize(2)
                .allMatch(each -> each.listener().equals("INSIDE"));
        assertThat(certificates.inUse().get(0).subject()).isEqualTo("CN=broker");
        assertThat(certificates.inUse().get(0).notAfter())
                .isCloseTo(Instant.now().plus(Duration.ofDays(3)), within(1, ChronoUnit.HOURS));
        certificates.remove("INSIDE");
        assertThat(certificates.inUse()).isEmpty();
    }

    @Test
    void aRefusedRenewalLeavesTheKnownEnds() {
        List<CertificateValidity> before = certificates.inUse();

        certificates.use(config(authority.endingIn("other", 3).pem())).join();

        assertThat(certificates.inUse()).isNotEmpty().isEqualTo(before);
    }

    @Test
    void callsAndHttpHaveTheCertificatesThatTheListenerAcceptsAndNoOthers() throws IOException {
        TlsEngines calls = certificates.forCalls("INSIDE");
        List<X509Certificate> first = engines.chains();

        renewWith(authority.issue("other"));
        assertThat(calls.chains()).isEqualTo(first);
        assertThat(certificates.stores("INSIDE").certificates()).containsExactly(first.get(0));

        renewWith(authority.endingIn("broker", 30));
        assertThat(calls.chains()).isEqualTo(engines.chains()).isNotEqualTo(first);
        assertThat(certificates.stores("INSIDE").certificates())
                .containsExactly(engines.chains().get(0));
    }

    /** As after a start at which dynamic settings name newer stores than the settings file. */
    @Test
    void callsTakeTheStoresWithWhichTheListenerOpensHoweverTheyDiffer() throws IOException {
        certificates.remove("INSIDE");
        TlsEngines calls = certificates.forCalls("INSIDE");
        TestCertificate newer = new TestCertificates(Files.createDirectory(directory.resolve("new"))).issue("other");
        BrokerConfig now =
                config(newer.pem(), "ssl.truststore.location", newer.trusted().toString());
        certificates.use(now).join();

        try (TlsEngines opened = TlsEngines.server(now, new ListenerEndpoint("INSIDE", SecurityProtocol.SSL, "", 0))) {
            certificates.add("INSIDE", opened);
            look();

            assertThat(calls.chains()).isEqualTo(opened.chains());
        }
    }

    @Test
    void aFollowerThatFailsIsCalledUntilItSucceeds() throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        certificates.onChange("INSIDE", () -> {
            if (attempts.incrementAndGet() == 1) {
                throw new ConfigException("a file is missing");
            }
        });

        renewWith(authority.endingIn("broker", 30));
        look();
        look();

        assertThat(attempts).hasValue(2);
    }

    @Test
    void aRefusedRenewalIsShownOnceUntilOneIsAccepted() throws IOException {
        var unused = certificates.forCalls("INSIDE");
        assertThat(certificates.refused()).isEmpty();

        renewWith(authority.issue("other"));
        assertThat(certificates.refused())
                .map(RefusedRenewal::condition)
                .singleElement()
                .satisfies(shown -> {
                    assertThat(shown.text())
                            .isEqualTo("it has refused the renewal of the certificates of listener INSIDE");
                    assertThat(shown.remedy()).contains("DistinguishedName");
                });

        renewWith(authority.endingIn("broker", 30));
        assertThat(certificates.refused()).isEmpty();
    }

    @Test
    void aRenewalThatIsNotUsedEverywhereIsShown() throws IOException {
        certificates.onChange("INSIDE", () -> {
            throw new ConfigException("a file is missing");
        });

        renewWith(authority.endingIn("broker", 30));

        assertThat(certificates.refused())
                .containsExactly(new RefusedRenewal("the certificates of listener INSIDE", "a file is missing"));
    }

    @Test
    void aRefusedFileIsShownUntilTheOldOneIsBack() throws IOException {
        Path file = Files.writeString(directory.resolve("http.pem"), "old");
        certificates.onChange(List.of(file), () -> {});

        Path away = Files.move(file, directory.resolve("away.pem"));
        look();
        look();
        assertThat(certificates.refused()).containsExactly(new RefusedRenewal("http.pem", file + " does not exist"));

        Files.move(away, file);
        look();
        assertThat(certificates.refused()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"broker, true, true", "broker, false, false", "other, true, false"})
    void aCertificateThatCameBeforeItsAuthorityIsUsedOnceTheTruststoreHasBoth(
            String name, boolean keepsOldAuthority, boolean isAccepted) throws IOException {
        List<X509Certificate> first = engines.chains();
        TestCertificates next = new TestCertificates(Files.createDirectory(directory.resolve("next")));
        renewWith(next.issue(name));
        assertThat(certificates.refused()).hasSize(1);

        String old = keepsOldAuthority ? Files.readString(broker.trusted()) : "";
        Path both = Files.writeString(directory.resolve("both.pem"), old + Files.readString(next.authority()));
        Files.move(both, broker.trusted(), StandardCopyOption.REPLACE_EXISTING);
        look();

        assertThat(certificates.refused()).hasSize(isAccepted ? 0 : 1);
        assertThat(engines.chains().equals(first)).isEqualTo(!isAccepted);
    }

    /** An expired certificate fails Kafka's handshake between old and new stores, as that of another authority does. */
    @ParameterizedTest
    @CsvSource({"broker, 89, false", "broker, 91, true", "other, 91, false"})
    void anExpiredCertificateDoesNotHoldUpItsRenewal(String name, int daysLater, boolean isAccepted)
            throws IOException {
        TestCertificates next = new TestCertificates(Files.createDirectory(directory.resolve("next")));
        Files.move(next.endingIn(name, 200).pem(), broker.pem(), StandardCopyOption.REPLACE_EXISTING);
        Files.move(next.authority(), broker.trusted(), StandardCopyOption.REPLACE_EXISTING);
        Map<String, Object> configs = ListenerConfigs.of(config(broker.pem()), "INSIDE");
        Instant now = Instant.now().plus(Duration.ofDays(daysLater));

        if (isAccepted) {
            assertThat(engines.update(configs, now)).isTrue();
        } else {
            assertThatExceptionOfType(ConfigException.class).isThrownBy(() -> engines.update(configs, now));
        }
    }

    private void renewWith(TestCertificate next) throws IOException {
        Files.move(next.pem(), broker.pem(), StandardCopyOption.REPLACE_EXISTING);
        look();
    }

    /** Returns after a whole look that has begun since the call. */
    private void look() {
        long before = clock.timersOf(Certificates.LOOK_EVERY_MS);
        clock.skipUntil(Certificates.LOOK_EVERY_MS, () -> clock.timersOf(Certificates.LOOK_EVERY_MS) > before + 1);
    }

    @Test
    void changesOfOtherFilesAreNoticedToo() throws IOException {
        Path file = Files.writeString(directory.resolve("http.pem"), "old");
        CountDownLatch noticed = new CountDownLatch(1);
        certificates.onChange(List.of(file), noticed::countDown);

        Files.setLastModifiedTime(file, FileTime.fromMillis(1));

        clock.skipUntil(Certificates.LOOK_EVERY_MS, () -> noticed.getCount() == 0);
    }

    @Test
    void aChangeThatCannotBeUsedYetIsTriedAgain() throws IOException {
        Path file = Files.writeString(directory.resolve("http.pem"), "old");
        AtomicInteger attempts = new AtomicInteger();
        certificates.onChange(List.of(file), () -> {
            if (attempts.incrementAndGet() == 1) {
                throw new ConfigException("another file is missing");
            }
        });

        Files.setLastModifiedTime(file, FileTime.fromMillis(1));

        clock.skipUntil(Certificates.LOOK_EVERY_MS, () -> attempts.get() == 2);
    }

    @Test
    void aCertificateOfAnotherNameIsNotUsed() throws IOException {
        String before = engines.describe();
        Path other = authority.issue("other").pem();

        assertThat(certificates.check(config(other)))
                .failsWithin(Duration.ofSeconds(10))
                .withThrowableThat()
                .withCauseInstanceOf(ConfigException.class)
                .withMessageContaining("DistinguishedName");
        Files.copy(other, broker.pem(), StandardCopyOption.REPLACE_EXISTING);
        Files.setLastModifiedTime(broker.pem(), FileTime.fromMillis(1));
        var unused = certificates.use(config(broker.pem()));

        assertThat(certificates.check(config(broker.pem()))).failsWithin(Duration.ofSeconds(10));
        assertThat(engines.describe()).isEqualTo(before);
    }

    @Test
    void aMissingFileIsAnErrorWithoutStackTraces() throws IOException {
        Files.delete(broker.pem());

        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> engines.update(ListenerConfigs.of(config(broker.pem()), "INSIDE")))
                .withMessage(broker.pem() + " does not exist");
    }

    @Test
    void onlyFilesOfASaneSizeAreRead() throws IOException {
        Path endless = directory.resolve("endless.pem");
        try (RandomAccessFile file = new RandomAccessFile(endless.toFile(), "rw")) {
            file.setLength((16 << 20) + 1);
        }

        Path empty = OS.WINDOWS.isCurrentOs() ? Files.createFile(directory.resolve("empty")) : Path.of("/dev/null");

        for (Path file : List.of(endless, empty, directory)) {
            assertThat(certificates.check(config(file)))
                    .failsWithin(Duration.ofSeconds(10))
                    .withThrowableThat()
                    .withMessageContaining(file + " is not a file of 1 to 16777216 bytes");
        }
    }

    @Test
    void anExpiredCertificateDoesNotReplaceAValidOne() {
        BrokerConfig then = config(authority.expired("broker").pem());

        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> engines.update(ListenerConfigs.of(then, "INSIDE")));
    }

    @Test
    void aCertificateWithoutItsKeyIsNotUsed() throws IOException {
        BrokerConfig config = config(broker.pem());
        ListenerEndpoint clients = new ListenerEndpoint("CLIENTS", SecurityProtocol.SSL, "", 0);
        try (TlsEngines ofClients = TlsEngines.server(config, clients)) {
            String key = Files.readString(broker.pem()).replaceFirst("(?s)-----BEGIN CERTIFICATE.*", "");
            String other = Files.readString(authority.endingIn("broker", 30).pem());
            Files.writeString(broker.pem(), key + other.substring(other.indexOf("-----BEGIN CERTIFICATE")));
            Files.setLastModifiedTime(broker.pem(), FileTime.fromMillis(1));

            assertThatExceptionOfType(ConfigException.class)
                    .isThrownBy(() -> ofClients.update(ListenerConfigs.of(config, "CLIENTS")))
                    .withMessageContaining("key does not belong");
        }
    }

    @Test
    void aCertificateIsUsedFromItsFirstSecondOn() throws IOException {
        BrokerConfig config = config(broker.pem());
        // Kafka itself checks those of the listener that brokers call.
        ListenerEndpoint clients = new ListenerEndpoint("CLIENTS", SecurityProtocol.SSL, "", 0);
        try (TlsEngines ofClients = TlsEngines.server(config, clients)) {
            Path later = authority.startingIn("broker", Duration.ofHours(1)).pem();
            Files.move(later, broker.pem(), StandardCopyOption.REPLACE_EXISTING);
            Map<String, Object> configs = ListenerConfigs.of(config, "CLIENTS");

            assertThatExceptionOfType(ConfigException.class)
                    .isThrownBy(() -> ofClients.update(configs))
                    .withMessageContaining("not valid before");

            assertThat(ofClients.update(configs, Instant.now().plus(Duration.ofHours(1))))
                    .isTrue();
        }
    }

    @Test
    void anErrorDoesNotEndTheWatch() throws IOException {
        AtomicInteger changes = new AtomicInteger();
        certificates.onChange("INSIDE", () -> {
            changes.incrementAndGet();
            throw new NoClassDefFoundError("test");
        });

        for (int days : new int[] {30, 31}) {
            int before = changes.get();
            Files.move(authority.endingIn("broker", days).pem(), broker.pem(), StandardCopyOption.REPLACE_EXISTING);
            clock.skipUntil(Certificates.LOOK_EVERY_MS, () -> changes.get() > before);
        }
    }

    @Test
    void anErrorFailsTheCheck() {
        BrokerConfig then = config(authority.endingIn("broker", 30).pem());
        try (TlsEngines broken = TlsEngines.server(
                config(broker.pem(), "ssl.engine.factory.class", BrokenEngineFactory.class.getName()),
                new ListenerEndpoint("CLIENTS", SecurityProtocol.SSL, "", 0))) {
            certificates.add("INSIDE", broken);

            assertThat(certificates.check(then))
                    .failsWithin(Duration.ofSeconds(10))
                    .withThrowableThat()
                    .withCauseInstanceOf(NoClassDefFoundError.class);
        }
    }

    /** Cannot be asked for changes. */
    public static final class BrokenEngineFactory extends DefaultSslEngineFactory {
        @Override
        public boolean shouldBeRebuilt(Map<String, Object> nextConfigs) {
            throw new NoClassDefFoundError("test");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSIDE", "CONTROLLER"})
    void callsToOtherNodesKeepAnAuthorityThatTheyNeed(String listener) throws IOException {
        Path authorities = Files.copy(broker.trusted(), directory.resolve("authorities.pem"));
        BrokerConfig config = config(broker.pem(), "ssl.truststore.location", authorities.toString());
        try (TlsEngines calls = TlsEngines.client(config, listener)) {
            TestCertificates other = new TestCertificates(Files.createDirectory(directory.resolve("elsewhere")));
            Files.copy(other.authority(), authorities, StandardCopyOption.REPLACE_EXISTING);
            Files.setLastModifiedTime(authorities, FileTime.fromMillis(1));

            assertThatExceptionOfType(ConfigException.class)
                    .isThrownBy(() -> calls.update(ListenerConfigs.of(config, listener)));
        }
    }

    @Test
    void anotherFileIsShownOnlyWhenItIsInUse() {
        LiveConfig live = new LiveConfig(config(broker.pem()), Clock.SYSTEM);
        certificates.follow(live);
        CompletableFuture<Map<String, String>> shownDuringChange = new CompletableFuture<>();
        certificates.onChange(
                "INSIDE", () -> shownDuringChange.complete(live.inForce().own()));
        String before = engines.describe();

        live.applyDynamic(
                Map.of(),
                Map.of(LOCATION, authority.endingIn("broker", 30).pem().toString()));

        await().until(() -> live.inForce().own().containsKey(LOCATION));
        assertThat(engines.describe()).isNotEqualTo(before);
        assertThat(shownDuringChange).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(Map.of());
    }

    @Test
    void anotherFileCanBeConfigured() throws IOException {
        String before = engines.describe();
        Path renewed = authority.endingIn("broker", 30).pem();
        BrokerConfig then = config(renewed);

        assertThat(certificates.check(then)).succeedsWithin(Duration.ofSeconds(10));
        assertThat(engines.describe()).isEqualTo(before);
        assertThat(certificates.use(then)).succeedsWithin(Duration.ofSeconds(30));

        assertThat(engines.describe()).isNotEqualTo(before);
    }
}
