package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.client.ClusterConnection.Cluster;
import io.highwater.controlplane.Hosts;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;

/** Finds the HTTP port of a broker from the address for Kafka's clients, by asking the brokers for their settings. */
final class HttpSearch {
    private static final int CONNECT_MS = 2_000;

    private HttpSearch() {}

    /** The URL of the first broker that answers, and whose HTTP port can be reached from here. */
    static String find(ClusterConnection cluster) throws WrongUsageException, InterruptedException {
        Admin admin = null;
        try {
            admin = cluster.impatientAdmin();
            return firstReachable(cluster, admin, cluster.describe(admin));
        } catch (ExecutionException | KafkaException e) {
            throw new StartRefusedException(
                    Reason.of(cluster.failure(e)) + ". With --url, why needs no connection of a client", e);
        } finally {
            if (admin != null) {
                admin.close(Duration.ZERO);
            }
        }
    }

    /** All are asked at once: without a controller, the metadata still list brokers that are dead. */
    private static String firstReachable(ClusterConnection cluster, Admin admin, Cluster described)
            throws WrongUsageException, InterruptedException {
        List<Node> brokers = described.brokers();
        record Asked(Node broker, KafkaFuture<Config> settings) {}
        BlockingQueue<Asked> done = new ArrayBlockingQueue<>(brokers.size() + 1);
        for (Node broker : brokers) {
            ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, broker.idString());
            KafkaFuture<Config> settings =
                    admin.describeConfigs(List.of(resource)).all().thenApply(all -> all.get(resource));
            var unused = settings.whenComplete((config, failure) -> done.add(new Asked(broker, settings)));
        }
        List<String> problems = new ArrayList<>();
        while (problems.size() < brokers.size()) {
            Asked next = done.take();
            try {
                String url = url(next.broker, next.settings.get());
                if (!new BrokerHttp(url, cluster).isOfAnotherCluster(described.id())) {
                    return url;
                }
                problems.add("broker " + next.broker.id() + ": " + url + " leads to another cluster");
            } catch (ExecutionException | IOException e) {
                Throwable cause = e instanceof ExecutionException ? Objects.requireNonNullElse(e.getCause(), e) : e;
                problems.add("broker " + next.broker.id() + ": " + cause.getMessage());
            }
        }
        throw new StartRefusedException("no broker's HTTP port was found (" + Phrases.printable(Phrases.list(problems))
                + "). If a Highwater broker has one, name it with --url, or allow DescribeConfigs on the cluster");
    }

    private static String url(Node broker, Config settings) throws IOException {
        ConfigEntry port = settings.get("highwater.http.port");
        if (port == null || port.value() == null || !port.value().matches("[1-9]\\d{0,4}")) {
            throw new IOException(port == null ? "it is a Kafka broker" : "highwater.http.port is " + port.value());
        }
        int number = Integer.parseInt(port.value());
        // A loopback address of another machine would be this one here.
        String configured = Hosts.plain(value(settings, "highwater.http.host"));
        InetAddress listening = InetAddress.getByName(configured);
        String host = listening.isAnyLocalAddress() || (listening.isLoopbackAddress() && !isHere(broker.host()))
                ? broker.host()
                : configured;
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, number), CONNECT_MS);
        } catch (IOException e) {
            throw new IOException(
                    Hosts.withPort(host, number) + " cannot be reached; highwater.http.host is " + configured, e);
        }
        return (isEncrypted(settings) ? "https://" : "http://") + Hosts.withPort(host, number);
    }

    private static boolean isHere(String host) throws IOException {
        InetAddress address = InetAddress.getByName(host);
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    /** HTTP has a certificate of its own, or that of the inter-broker listener. */
    private static boolean isEncrypted(Config settings) {
        String listener = value(settings, "inter.broker.listener.name");
        String protocol = listener.isEmpty()
                ? value(settings, "security.inter.broker.protocol")
                : Stream.of(value(settings, "listener.security.protocol.map").split(",", -1))
                        .map(pair -> pair.replace(" ", "").toUpperCase(Locale.ROOT))
                        .filter(pair -> pair.startsWith(listener.toUpperCase(Locale.ROOT) + ":"))
                        .findFirst()
                        .orElse(listener);
        return protocol.endsWith("SSL")
                || !value(settings, "highwater.http.tls.certificate").isEmpty();
    }

    private static String value(Config settings, String name) {
        ConfigEntry entry = settings.get(name);
        return entry == null || entry.value() == null ? "" : entry.value();
    }
}
