package io.highwater.itests.lifecycle;

import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.apache.kafka.common.security.plain.PlainLoginModule;

/**
 * If a history sets {@code connections.max.reauth.ms}, clients and brokers log in with SASL/PLAIN, and so again and again
 * on each connection.
 */
final class Logins {
    static final String SESSION_MS = "connections.max.reauth.ms";

    private static final String MECHANISM = "PLAIN";
    private static final String USER = "tester";

    private final String password = UUID.randomUUID().toString();
    private final boolean required;

    Logins(Map<String, String> brokerSettings) {
        this.required = brokerSettings.containsKey(SESSION_MS);
    }

    Map<String, String> brokerSettings() {
        if (!required) {
            return Map.of();
        }
        return Map.of(
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name",
                "PLAINTEXT",
                "sasl.enabled.mechanisms",
                MECHANISM,
                "sasl.mechanism.inter.broker.protocol",
                MECHANISM,
                "listener.name.plaintext.plain.sasl.jaas.config",
                jaas());
    }

    Map<String, String> clientSettings() {
        return required
                ? Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", MECHANISM, "sasl.jaas.config", jaas())
                : Map.of();
    }

    private String jaas() {
        return "%s required username='%s' password='%s' user_%s='%s';"
                .formatted(PlainLoginModule.class.getName(), USER, password, USER, password);
    }

    /** A new connection, which logs in once. */
    RawConnection connect(TestBroker broker) throws IOException {
        RawConnection connection = new RawConnection(broker);
        try {
            if (required) {
                logIn(connection);
            }
            return connection;
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Sends one request on a new connection; see {@link RawConnection#send}. */
    <R extends AbstractResponse> R send(TestBroker broker, AbstractRequest request, Class<R> responseType)
            throws IOException {
        try (RawConnection connection = connect(broker)) {
            return connection.send(request, responseType);
        }
    }

    private void logIn(RawConnection connection) throws IOException {
        byte[] token = String.join("\0", "", USER, password).getBytes(StandardCharsets.UTF_8);
        connection.send(
                new SaslHandshakeRequest.Builder(new SaslHandshakeRequestData().setMechanism(MECHANISM)).build(),
                SaslHandshakeResponse.class);
        connection.send(
                new SaslAuthenticateRequest.Builder(new SaslAuthenticateRequestData().setAuthBytes(token)).build(),
                SaslAuthenticateResponse.class);
    }

    /** Notes whether a client has logged in again. A refused login needs no check: it fails the client's calls. */
    static void count(Map<MetricName, ? extends Metric> ofClient, Coverage coverage) {
        ofClient.forEach((name, metric) -> {
            if (name.name().equals("successful-reauthentication-total") && (double) metric.metricValue() > 0) {
                coverage.add(Coverage.Event.LOGIN_REPEATED);
            }
        });
    }
}
