package io.highwater.benchmark.nodes;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** Three more listeners of a single node: with TLS, with TLS and logins, and one that advertises a proxy's port. */
public final class FleetListeners {
    /** Behind those of the node, and with the proxy's. */
    static final int PORTS = 4;

    private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;
    private static final int ITERATIONS = 4096;
    private static final String USER = "fleet";
    private static final String LOGIN_MODULE = ScramLoginModule.class.getName() + " required";

    private final ClusterPlan plan;
    private final Path keyStore;

    FleetListeners(ClusterPlan plan, Path keyStore) {
        this.plan = plan;
        this.keyStore = keyStore;
    }

    public static String text(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }

    public InetSocketAddress proxy() {
        return address(0);
    }

    public InetSocketAddress behindProxy() {
        return address(1);
    }

    public Map<String, Object> plainClient() {
        return plan.clientSettings(keyStore);
    }

    public Map<String, Object> tlsClient() {
        Map<String, Object> settings = new HashMap<>(ClusterPlan.tlsClientSettings(keyStore));
        settings.put("bootstrap.servers", text(tls()));
        return settings;
    }

    public Map<String, Object> loginClient() {
        Map<String, Object> settings = tlsClient();
        settings.put("bootstrap.servers", text(logins()));
        settings.put("security.protocol", "SASL_SSL");
        settings.put("sasl.mechanism", MECHANISM.mechanismName());
        settings.put(
                "sasl.jaas.config",
                LOGIN_MODULE + " username=\"" + USER + "\" password=\"" + ClusterPlan.PASSWORD + "\";");
        return settings;
    }

    /** Creates the user of {@link #loginClient}. */
    public UserScramCredentialUpsertion user() {
        return new UserScramCredentialUpsertion(
                USER, new ScramCredentialInfo(MECHANISM, ITERATIONS), ClusterPlan.PASSWORD);
    }

    void addTo(Map<String, Object> settings) {
        String all = settings.get("listeners") + ",TLS://" + text(tls()) + ",LOGINS://" + text(logins());
        settings.put("listeners", all + ",PROXIED://" + text(behindProxy()));
        settings.put("advertised.listeners", all + ",PROXIED://" + text(proxy()));
        String protocols = "listener.security.protocol.map";
        settings.put(protocols, settings.get(protocols) + ",TLS:SSL,LOGINS:SASL_SSL,PROXIED:PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", MECHANISM.mechanismName());
        settings.put("listener.name.logins.scram-sha-256.sasl.jaas.config", LOGIN_MODULE + ";");
    }

    private InetSocketAddress tls() {
        return address(2);
    }

    private InetSocketAddress logins() {
        return address(3);
    }

    @SuppressWarnings("AddressSelection") // a numeric address
    private InetSocketAddress address(int index) {
        return new InetSocketAddress(ClusterPlan.HOST, plan.port(plan.nodes() + 1) + index);
    }
}
