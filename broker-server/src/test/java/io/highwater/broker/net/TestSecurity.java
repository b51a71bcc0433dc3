package io.highwater.broker.net;

import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.security.ListenerSecurity;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.jspecify.annotations.Nullable;

/** The settings of a secured listener of its own, and what a listener makes of them. */
final class TestSecurity implements AutoCloseable {
    static final String LISTENER = "PLAINTEXT";

    final CredentialCache users = new CredentialCache();
    final DelegationTokenCache tokens = new DelegationTokenCache(ScramMechanism.mechanismNames());

    private final SecurityProtocol protocol;
    private final BrokerConfig config;
    private @Nullable ListenerSecurity security;

    /** @param settings names and values in turn */
    TestSecurity(SecurityProtocol protocol, String... settings) {
        this(protocol, pairs(settings));
    }

    TestSecurity(SecurityProtocol protocol, Map<String, String> settings) {
        this.protocol = protocol;
        Map<String, String> all = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.quorum.voters", "1@localhost:9093",
                "listeners", LISTENER + "://:9092,CONTROLLER://:9093",
                "listener.security.protocol.map", LISTENER + ":" + protocol + ",CONTROLLER:PLAINTEXT",
                "controller.listener.names", "CONTROLLER"));
        all.putAll(settings);
        config = BrokerConfig.of(all);
    }

    private static Map<String, String> pairs(String... settings) {
        Map<String, String> pairs = new HashMap<>();
        for (int i = 0; i < settings.length; i += 2) {
            pairs.put(settings[i], settings[i + 1]);
        }
        return pairs;
    }

    static TestSecurity plaintext() {
        return new TestSecurity(SecurityProtocol.PLAINTEXT);
    }

    SecurityProtocol protocol() {
        return protocol;
    }

    ListenerSecurity of(RequestRouter router) {
        ListenerSecurity made = ListenerSecurity.of(
                config,
                new ListenerEndpoint(LISTENER, protocol, "", 0),
                users,
                tokens,
                (version, software) -> new ApiVersionsResponse(router.versions(version, software)));
        security = made;
        return made;
    }

    @Override
    public void close() {
        if (security != null) {
            security.close();
        }
    }
}
