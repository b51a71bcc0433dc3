package io.highwater.cli;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.cli.local.ClusterFolder;
import io.highwater.cli.local.ShellWords;
import io.highwater.controlplane.Hosts;
import java.util.Map;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** The lines for a person with which the first start of a broker ends. */
final class FirstSteps {
    private FirstSteps() {}

    /** @param ports by the name of the listener, and of the setting for HTTP */
    static String of(BrokerConfig config, Map<String, Integer> ports) {
        ListenerEndpoint listener = config.brokerListeners().get(0);
        String address = address(listener.host(), ports.getOrDefault(listener.name(), listener.port()));
        String options = (address.equals(DefaultCluster.ADDRESS)
                        ? ""
                        : " --bootstrap-server " + ShellWords.quotedIfNeeded(address))
                + (listener.protocol() == SecurityProtocol.PLAINTEXT ? "" : " --command-config FILE");
        Integer http = ports.get("highwater.http.port");
        String page = http == null
                ? "off"
                : (config.http().isEncrypted() ? "https://" : "http://")
                        + address(config.http().host(), http) + "/";
        String self = ShellWords.quotedIfNeeded(System.getProperty("highwater.command", "highwater"));
        return """

            Highwater is ready. Ctrl-C stops it.
              Kafka clients   %1$s
              Live view       %2$s
            Try in another terminal
              echo hello | %3$s produce greetings%4$s
              %3$s consume greetings%4$s

            """.formatted(address, page, self, options);
    }

    private static String address(String host, int port) {
        return Hosts.withPort(host.isEmpty() || Hosts.isWildcard(host) ? ClusterFolder.HOST : host, port);
    }
}
