package io.highwater.cli.doctor;

import io.highwater.broker.boot.Node;
import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartChecks;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.security.ListenerConfigs;
import io.highwater.cli.client.HttpCalls;
import io.highwater.controlplane.Hosts;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What a node that already runs with some settings says about itself. */
public final class RunningNode {
    private static final int TIMEOUT_MS = 20_000;

    private RunningNode() {}

    /** Lines for {@code doctor}: whether it is ready, and its conditions. None unless it runs, with a known HTTP port. */
    public static List<String> report(BrokerConfig config) {
        ListenerEndpoint http = config.http().advertised().orElse(null);
        if (http == null || http.port() == 0 || !StartChecks.isInUse(config.metadataLogDir())) {
            return List.of();
        }
        String address = Hosts.withPort(Node.host(http), http.port());
        String node = "node that runs here, at " + address;
        try {
            // This route needs no password.
            String url = (config.http().isEncrypted() ? "https://" : "http://") + address + "/readyz?verbose";
            List<String> answer = new HttpCalls(trust(config), true)
                    .call("GET", url, Map.of(), TIMEOUT_MS)
                    .body()
                    .lines()
                    .toList();
            if (answer.isEmpty() || !answer.get(0).matches("ready|not ready: .*")) {
                throw new IOException("it does not answer as Highwater does");
            }
            List<String> lines = new ArrayList<>(List.of("The " + node + ", is " + answer.get(0) + "."));
            answer.stream().skip(1).forEach(condition -> lines.add("warning: " + condition));
            return lines.stream().map(Phrases::printable).toList();
        } catch (IOException | RuntimeException e) {
            return List.of(Phrases.printable("warning: cannot ask the " + node + ": " + Reason.of(e)));
        }
    }

    /** What the node trusts when it calls other nodes. */
    private static Map<String, ?> trust(BrokerConfig config) {
        for (String setting : List.of("highwater.http.tls.trust", "highwater.http.tls.certificate")) {
            String file = config.getString(setting);
            if (file != null) {
                return HttpCalls.trusting(file);
            }
        }
        return ListenerConfigs.of(config, config.http().securityListener());
    }
}
