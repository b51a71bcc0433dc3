package io.highwater.cli.client;

import static org.apache.kafka.clients.admin.AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG;
import static org.apache.kafka.clients.admin.AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.clients.admin.AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG;
import static org.apache.kafka.common.config.SaslConfigs.SASL_JAAS_CONFIG;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.SettingsFile;
import io.highwater.controlplane.Hosts;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The address, TLS, login and timeouts with which a command reaches a cluster. It is the only reader of a client's
 * file, and Kafka's {@link AdminClientConfig} decides what the values mean. It holds no socket.
 */
public final class ClusterConnection {
    /** For both timeouts. Kafka's tools wait a minute, but print each failed attempt meanwhile. */
    private static final int DEFAULT_TIMEOUT_MS = 20_000;

    /** So many brokers can be tried within the time for one call, if they hang. */
    private static final int ATTEMPTS = 3;

    /** With what Java's client has in their place. */
    private static final Map<String, String> OF_LIBRDKAFKA = Map.of(
            "sasl.username",
            SASL_JAAS_CONFIG,
            "sasl.mechanisms",
            "sasl.mechanism",
            "ssl.ca.location",
            "ssl.truststore.location",
            "ssl.certificate.location",
            "ssl.keystore.location");

    private final AdminClientConfig config;
    private final Map<String, Object> given;

    /** A cluster as one of its brokers has described it. */
    public record Cluster(String id, List<Node> brokers) {}

    private ClusterConnection(Map<String, ?> settings) {
        config = new AdminClientConfig(settings);
        given = config.originals(); // with the values of config providers
    }

    /** From the settings of an admin client, with Kafka's timeouts. */
    public static ClusterConnection of(Map<String, ?> settings) {
        AdminClientConfig kafkas = new AdminClientConfig(settings);
        int requestMs = kafkas.getInt(REQUEST_TIMEOUT_MS_CONFIG);
        Map<String, Object> complete = new HashMap<>(settings);
        complete.put(REQUEST_TIMEOUT_MS_CONFIG, requestMs);
        complete.putIfAbsent(
                DEFAULT_API_TIMEOUT_MS_CONFIG, Math.max(requestMs, kafkas.getInt(DEFAULT_API_TIMEOUT_MS_CONFIG)));
        return new ClusterConnection(complete);
    }

    /**
     * From the options of a command.
     *
     * @param servers {@code --bootstrap-server}, which wins over the file
     * @param file {@code --command-config}
     * @throws StartRefusedException if the file cannot be read, or Kafka's client refuses a value
     */
    public static ClusterConnection of(@Nullable String servers, @Nullable Path file) {
        return of(servers, file, Map.of());
    }

    /** The same with settings that override the file. */
    public static ClusterConnection of(@Nullable String servers, @Nullable Path file, Map<String, String> settings) {
        Map<String, String> overrides = new HashMap<>(settings);
        if (servers != null) {
            overrides.put(BOOTSTRAP_SERVERS_CONFIG, servers);
        }
        try {
            return new ClusterConnection(file == null ? overrides : SettingsFile.read(file, overrides));
        } catch (IOException e) {
            throw new StartRefusedException("cannot read " + file + ": " + Reason.of(e), e);
        } catch (KafkaException e) {
            throw new StartRefusedException(
                    Phrases.printable("the settings of the client cannot be used: " + Reason.of(e)), e);
        }
    }

    /** Whether an option or the file says where the cluster is, even if wrongly. Then no default may be used. */
    public boolean namesCluster() {
        return given.containsKey(BOOTSTRAP_SERVERS_CONFIG)
                || given.containsKey(AdminClientConfig.BOOTSTRAP_CONTROLLERS_CONFIG);
    }

    /** The same settings for this address. */
    public ClusterConnection at(String servers) {
        return with(BOOTSTRAP_SERVERS_CONFIG, servers);
    }

    /** The bootstrap servers, separated by commas. */
    public String servers() {
        return String.join(",", serverList());
    }

    List<String> serverList() {
        return config.getList(BOOTSTRAP_SERVERS_CONFIG);
    }

    /** The time for one call with all its attempts. */
    public int timeoutMs() {
        if (given.containsKey(DEFAULT_API_TIMEOUT_MS_CONFIG)) {
            return config.getInt(DEFAULT_API_TIMEOUT_MS_CONFIG);
        }
        return Math.max(DEFAULT_TIMEOUT_MS, requestTimeoutMsOr(0));
    }

    private int requestTimeoutMsOr(int otherwise) {
        return given.containsKey(REQUEST_TIMEOUT_MS_CONFIG) ? config.getInt(REQUEST_TIMEOUT_MS_CONFIG) : otherwise;
    }

    /** For Kafka's clients. */
    public Map<String, Object> settings() {
        Map<String, Object> settings = new HashMap<>(given);
        settings.put(DEFAULT_API_TIMEOUT_MS_CONFIG, timeoutMs());
        settings.put(REQUEST_TIMEOUT_MS_CONFIG, requestTimeoutMsOr(timeoutMs()));
        return settings;
    }

    /** The parsed values, with Kafka's defaults. The timeouts that count are those of {@link #settings}. */
    public AdminClientConfig config() {
        return config;
    }

    /** A new admin client, which the caller closes. */
    public Admin admin() {
        return Admin.create(settings());
    }

    /** The same for short questions: unless the file has a timeout, it soon turns away from a broker that hangs. */
    public Admin impatientAdmin() {
        Map<String, Object> settings = settings();
        if (!given.containsKey(DEFAULT_API_TIMEOUT_MS_CONFIG)) {
            settings.put(REQUEST_TIMEOUT_MS_CONFIG, requestTimeoutMsOr(DEFAULT_TIMEOUT_MS / ATTEMPTS));
        }
        return Admin.create(settings);
    }

    /** New connections to chosen brokers, which the caller closes. */
    public BrokerConnections brokers(String clientId) {
        return new BrokerConnections(config, clientId, requestTimeoutMsOr(timeoutMs()));
    }

    /**
     * Asks for the cluster's id and brokers.
     *
     * @param known are asked too, because the bootstrap servers may have stopped since
     * @throws StartRefusedException with the {@link #failure}
     */
    public Cluster describe(Collection<Node> known) throws InterruptedException {
        Set<String> servers = new LinkedHashSet<>(serverList());
        known.forEach(node -> servers.add(Hosts.withPort(node.host(), node.port())));
        Admin admin = null;
        try {
            admin = (known.isEmpty() ? this : at(String.join(",", servers))).impatientAdmin();
            return describe(admin);
        } catch (ExecutionException | KafkaException e) {
            throw failure(e);
        } finally {
            if (admin != null) {
                admin.close(Duration.ZERO);
            }
        }
    }

    /**
     * The admin client asks at an advertised address, which can lead to another cluster from here. So its answer counts
     * only if no bootstrap server gives one itself.
     */
    public Cluster describe(Admin admin) throws ExecutionException, InterruptedException {
        DescribeClusterResult result = admin.describeCluster();
        Cluster advertised = new Cluster(
                String.valueOf(result.clusterId().get()),
                List.copyOf(result.nodes().get()));
        return Objects.requireNonNullElse(askBootstrapServers(), advertised);
    }

    /** Uses no advertised address. Null if none of the first three answers. */
    public @Nullable Cluster askBootstrapServers() {
        return new ConnectionTrial(this).findCluster();
    }

    /**
     * For a command that works with Kafka's clients, which use any advertised address and do not check its cluster.
     *
     * @throws StartRefusedException if the address of one of these brokers leads to another cluster
     */
    public void checkAddresses(Cluster cluster) {
        new ConnectionTrial(this).checkAddresses(cluster);
    }

    /** Describes the cluster, prints which it is, and checks its addresses. A command does so before it changes one. */
    public Cluster confirm(Consumer<String> print) throws InterruptedException {
        Cluster cluster = describe(List.of());
        print.accept(introduce(cluster));
        checkAddresses(cluster);
        return cluster;
    }

    /** The line that a command prints before it changes a cluster. */
    public String introduce(Cluster cluster) {
        return Phrases.printable("Cluster " + cluster.id() + " at " + servers() + ".");
    }

    /**
     * Says why a call of Kafka's client has failed. The client reports most failed connections only as a timeout, so
     * then this connects once more, and names what happens.
     */
    public StartRefusedException failure(Exception failed) {
        Throwable cause =
                failed instanceof ExecutionException ? Objects.requireNonNullElse(failed.getCause(), failed) : failed;
        String reason = cause instanceof TimeoutException ? whyUnreachable() : null;
        return new StartRefusedException(
                Phrases.printable("cannot read the cluster" + (servers().isEmpty() ? "" : " at " + servers()) + ": "
                        + (reason == null ? WatchedSelector.reasonOf(cause) : reason) + foreignSettings()),
                failed);
    }

    /** Connects once more, and names what fails; null if a broker answers. */
    public @Nullable String whyUnreachable() {
        return new ConnectionTrial(this).findFailure();
    }

    private String foreignSettings() {
        List<String> found = OF_LIBRDKAFKA.keySet().stream()
                .filter(given::containsKey)
                .sorted()
                .map(name -> OF_LIBRDKAFKA.get(name) + " instead of " + name)
                .toList();
        return found.isEmpty()
                ? ""
                : ". The file has settings of librdkafka, but this command is a Java client: use "
                        + String.join(", and ", found);
    }

    private ClusterConnection with(String name, Object value) {
        Map<String, Object> changed = new HashMap<>(given);
        changed.put(name, value);
        return new ClusterConnection(changed);
    }
}
