package io.highwater.cli;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.takeover.ClusterFacts;
import io.highwater.cli.takeover.ClusterSurvey;
import io.highwater.cli.takeover.TakeoverRules;
import io.highwater.text.Phrases;
import io.vertx.core.json.JsonObject;
import java.io.PrintStream;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/**
 * {@code highwater doctor --bootstrap-server}: says whether Highwater can take over a running Kafka cluster. Of nodes that
 * already run Highwater it lists what is wrong now, which does not change the verdict.
 */
record ClusterDoctor(PrintStream out) {
    int run(ClusterConnection cluster) throws WrongUsageException, InterruptedException {
        ClusterFacts facts = survey(cluster);
        TakeoverRules rules = new TakeoverRules(facts);
        out.printf(
                "Cluster %s: brokers %d, topics %d, groups %d, features %s%n",
                facts.clusterId(),
                facts.brokers().size(),
                facts.topics().size(),
                facts.groups().size(),
                facts.features());
        rules.warnings().forEach(warning -> out.println("warning: " + warning));
        if (facts.hasHighwater()) {
            printConditions(cluster);
        }
        rules.errors().forEach(error -> out.println("error: " + error));
        out.println("Brokers show no secrets and no files: also run highwater doctor -c FILE on each stopped node.");
        if (rules.errors().isEmpty()) {
            out.println("Highwater can take this cluster over.");
            return 0;
        }
        out.println(
                facts.failures().isEmpty()
                        ? "Highwater cannot take this cluster over as it is."
                        : "The check is incomplete.");
        return 1;
    }

    /** Those findings of {@code why} that are about nodes, and its gaps. */
    private void printConditions(ClusterConnection cluster) throws WrongUsageException, InterruptedException {
        try {
            JsonObject report = WhyCommand.ask(HttpSearch.find(cluster), cluster, "");
            WhyCommand.findings(report, true)
                    .forEach(each -> warn(each.getString("cause") + ": " + each.getString("text")));
            report.getJsonArray("gaps").forEach(gap -> warn(gap.toString()));
        } catch (StartRefusedException e) {
            warn("the conditions of the nodes are not known; try highwater why: " + e.getMessage());
        }
    }

    private void warn(String text) {
        out.println("warning: " + Phrases.printable(text));
    }

    private ClusterFacts survey(ClusterConnection cluster) throws InterruptedException {
        out.println("Connecting to " + cluster.servers());
        try (Admin admin = cluster.admin()) {
            cluster.checkAddresses(cluster.describe(admin));
            return new ClusterSurvey(admin, out::println).read();
        } catch (ExecutionException | KafkaException e) {
            throw cluster.failure(e);
        }
    }
}
