package io.highwater.broker.boot;

import static io.highwater.broker.config.HttpConfig.isLoopback;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.HttpConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.security.ListenerConfigs;
import io.highwater.broker.security.ListenerStores;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;

/** Warns of listeners that are open to the network, and of certificates that end soon, and names the settings to change. */
public final class SecurityWarnings {
    private static final int WARNING_DAYS = 30;
    private static final String AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final String TOKEN_VALIDATOR = "oauthbearer.sasl.server.callback.handler.class";

    private SecurityWarnings() {}

    /** Reads certificates. Reports nothing as open if only programs on this machine can connect. */
    public static List<String> of(BrokerConfig config, Instant now) {
        List<ListenerEndpoint> open = config.listeners().stream()
                .filter(each -> !isLoopback(each.host()))
                .toList();
        List<String> findings = new ArrayList<>();
        boolean hasAuthorizer = config.http().hasAuthorizer();
        if (config.http().port() >= 0
                && !isLoopback(config.http().host())
                && !hasAuthorizer
                && !config.http().isLoginRequired()
                && !config.isSet("highwater.http.token")) {
            findings.add("everybody on the network can ask for topics, groups and metrics over HTTP:"
                    + (config.isSet(HttpConfig.LOGIN_REQUIRED)
                            ? " remove " + HttpConfig.LOGIN_REQUIRED + "=false, or"
                            : "")
                    + " set highwater.http.token");
        }
        List<ListenerEndpoint> plain =
                open.stream().filter(each -> !isEncrypted(each)).toList();
        if (!plain.isEmpty()) {
            findings.add("connections are not encrypted on "
                    + plain.stream().map(ListenerEndpoint::toString).collect(Collectors.joining(", "))
                    + ": set SSL or SASL_SSL in listener.security.protocol.map, or listen on 127.0.0.1");
        }
        if (!hasAuthorizer && !open.isEmpty()) {
            findings.add(
                    "every client may do everything: set authorizer.class.name=" + AUTHORIZER + " and super.users");
        }
        boolean letsInEverybody = hasAuthorizer
                && Arrays.stream(config.raw().getOrDefault("super.users", "").split(";"))
                        .anyMatch(each -> each.trim().equals("User:ANONYMOUS"));
        for (ListenerEndpoint each : open) {
            try {
                Map<String, Object> configs = each.protocol() == SecurityProtocol.PLAINTEXT
                        ? Map.of()
                        : ListenerConfigs.of(config, each.name());
                addTls(each, configs, findings);
                addLogins(each, configs, letsInEverybody, findings);
            } catch (KafkaException e) {
                findings.add("the settings of listener " + each.name() + " cannot be used: " + Reason.of(e));
            }
        }
        findings.addAll(ofCertificates(config, now));
        return findings;
    }

    private static void addTls(ListenerEndpoint listener, Map<String, Object> configs, List<String> findings) {
        if (isEncrypted(listener) && configs.get("ssl.enabled.protocols") instanceof List<?> protocols) {
            String weak = protocols.stream()
                    .map(Object::toString)
                    .filter(each -> !each.equals("TLSv1.2") && !each.equals("TLSv1.3"))
                    .collect(Collectors.joining(", "));
            if (!weak.isEmpty()) {
                findings.add("ssl.enabled.protocols has " + weak + " on " + listener
                        + ", which can be broken: leave only TLSv1.2 and TLSv1.3");
            }
        }
    }

    private static void addLogins(
            ListenerEndpoint listener, Map<String, Object> configs, boolean letsInEverybody, List<String> findings) {
        if (listener.protocol() == SecurityProtocol.PLAINTEXT || listener.protocol() == SecurityProtocol.SSL) {
            if (letsInEverybody && !"required".equals(configs.get("ssl.client.auth"))) {
                findings.add("everybody may do everything on " + listener
                        + ", which needs no login: remove User:ANONYMOUS from super.users");
            }
            return;
        }
        Object validator = configs.get(TOKEN_VALIDATOR);
        if (configs.get("sasl.enabled.mechanisms") instanceof List<?> mechanisms
                && mechanisms.contains("OAUTHBEARER")
                && (validator == null || validator == OAuthBearerUnsecuredValidatorCallbackHandler.class)) {
            findings.add("everybody can log in as any user on " + listener
                    + ", because nothing checks the signature of OAUTHBEARER tokens: set "
                    + new ListenerName(listener.name()).configPrefix() + TOKEN_VALIDATOR
                    + "=org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler");
        }
    }

    /** Only the warnings of certificates that end soon, or cannot be read. */
    static List<String> ofCertificates(BrokerConfig config, Instant now) {
        List<String> findings = new ArrayList<>();
        config.listeners().stream()
                .filter(each -> isEncrypted(each) && !isLoopback(each.host()))
                .forEach(each -> addCertificates(config, each, now, findings));
        if (config.http().port() >= 0 && !isLoopback(config.http().host())) {
            addHttpCertificate(config, now, findings);
        }
        return findings;
    }

    private static void addCertificates(
            BrokerConfig config, ListenerEndpoint listener, Instant now, List<String> findings) {
        try {
            for (X509Certificate each :
                    ListenerStores.read(config, listener.name()).certificates()) {
                addEnd("listener " + listener.name(), each, now, findings);
            }
        } catch (KafkaException e) {
            findings.add("the certificate of listener " + listener.name() + " cannot be read: " + Reason.of(e));
        }
    }

    private static void addHttpCertificate(BrokerConfig config, Instant now, List<String> findings) {
        String file = config.getString("highwater.http.tls.certificate");
        if (file == null) {
            return;
        }
        try {
            // The key may be in the same file, before the certificate.
            String text = Files.readString(Path.of(file), ISO_8859_1);
            String certificate = text.substring(Math.max(0, text.indexOf("-----BEGIN CERTIFICATE-----")));
            addEnd(
                    "HTTP",
                    (X509Certificate) CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(certificate.getBytes(ISO_8859_1))),
                    now,
                    findings);
        } catch (IOException | CertificateException | StackOverflowError e) {
            findings.add("the certificate of HTTP cannot be read: " + Reason.of(e));
        }
    }

    private static void addEnd(String of, X509Certificate certificate, Instant now, List<String> findings) {
        Instant end = certificate.getNotAfter().toInstant();
        if (end.isBefore(now.plus(WARNING_DAYS, ChronoUnit.DAYS))) {
            findings.add("the certificate of " + of + " ("
                    + certificate.getSubjectX500Principal().getName() + ") "
                    + (end.isBefore(now) ? "ended on " : "ends on ") + LocalDate.ofInstant(end, ZoneOffset.UTC)
                    + ": put a new one in the place of its file, which needs no restart");
        }
    }

    private static boolean isEncrypted(ListenerEndpoint listener) {
        return listener.protocol() == SecurityProtocol.SSL || listener.protocol() == SecurityProtocol.SASL_SSL;
    }
}
