package io.highwater.broker.boot;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.observe.http.ReadinessQuestion;
import io.highwater.broker.security.ListenerStores;
import io.highwater.controlplane.Hosts;
import io.highwater.coordination.history.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** What a node that already runs with some settings says about itself. */
public final class RunningNode {
    private RunningNode() {}

    /** Lines for {@code doctor}: whether it is ready, and its conditions. None unless it runs, with a known HTTP port. */
    public static List<String> report(BrokerConfig config) throws InterruptedException {
        ListenerEndpoint http = config.http().advertised().orElse(null);
        if (http == null || http.port() == 0 || !StartChecks.isInUse(config.metadataLogDir())) {
            return List.of();
        }
        String host = Node.host(http);
        String node = "node that runs here, at " + Hosts.withPort(host, http.port());
        try {
            List<String> answer = ReadinessQuestion.ask(
                    HttpAssembly.security(config, listener -> ListenerStores.read(config, listener)),
                    host,
                    http.port(),
                    config.http().isEncrypted());
            List<String> lines = new ArrayList<>(List.of("The " + node + ", is " + answer.get(0) + "."));
            answer.stream().skip(1).forEach(condition -> lines.add("warning: " + condition));
            return lines.stream().map(Phrases::printable).toList();
        } catch (IOException | RuntimeException e) {
            return List.of(Phrases.printable("warning: cannot ask the " + node + ": " + e.getMessage()));
        }
    }
}
