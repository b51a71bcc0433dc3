package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.security.HttpTickets;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.local.LocalPorts;
import io.highwater.text.Phrases;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** {@code highwater why}, alone or with {@code group NAME} or {@code topic NAME}: prints the answer of {@code /api/why}. */
final class WhyCommand extends Command {
    private static final int DEFAULT_PORT = 9_404;
    private static final String DEFAULT_URL = "http://127.0.0.1:" + DEFAULT_PORT;

    private static final int TROUBLE = 3;

    private final ClusterOptions cluster = new ClusterOptions(
            this,
            "any broker's address for clients, by which its HTTP port is found",
            ClusterOptions.CLIENT + ". It can also have highwater.http.token");
    private final Option<String> givenUrl =
            text("--url URL", "the HTTP port of any broker; by default " + DEFAULT_URL + ", or the local cluster's");
    private final Option<Boolean> json = flag("--json", "print the answer as JSON, with all events");
    private final Option<Boolean> exitCode =
            flag("--exit-code", "exit with 3 if a finding is trouble, or not all could be checked");
    private final Option<Boolean> page =
            flag("--page", "print the address of the live view instead, with a password that lasts an hour");

    WhyCommand() {
        super(
                Jvm.PLAIN,
                "WARN",
                "why",
                "[group NAME | topic NAME]",
                "say what is wrong in the cluster, or with one group or topic",
                "0 if there is an answer, 1 if there is none, 3 with --exit-code if the answer names trouble or has a gap");
    }

    /** The name of a group may look like an option. */
    @Override
    Command parse(List<String> words) throws WrongUsageException {
        try {
            return accept(CommandLine.split(this, words, true));
        } catch (WrongUsageException e) {
            return new WhyCommand().accept(CommandLine.split(this, words, false)); // as in: why group --json NAME
        }
    }

    @Override
    void check() throws WrongUsageException {
        refuseIf(
                !operands.isEmpty() && (operands.size() < 2 || !operands.get(0).matches("group|topic")),
                "why takes nothing, group NAME or topic NAME");
        exclude(givenUrl, cluster.servers);
        exclude(page, json);
        exclude(page, exitCode);
        refuseIf(page.isGiven() && !operands.isEmpty(), "why --page takes no group or topic");
    }

    @Override
    int run() throws WrongUsageException, InterruptedException {
        try {
            return answer();
        } catch (StartRefusedException e) {
            if (json.isGiven()) {
                print(JsonObject.of("error", Reason.of(e)).encode());
            }
            throw e;
        }
    }

    private int answer() throws WrongUsageException, InterruptedException {
        String url = givenUrl.value();
        ClusterConnection client = cluster.client(Map.of());
        if (url == null && !client.namesCluster()) {
            if (LocalPorts.listens(DEFAULT_PORT)) {
                shell.note("using " + DEFAULT_URL + " (the default address)");
            } else if (!otherwise.running().isEmpty()) {
                client = client.at(otherwise.choose(false, cluster.file.isGiven()));
            }
        }
        if (page.isGiven()) {
            printPage(url != null ? url : client.namesCluster() ? HttpSearch.find(client) : DEFAULT_URL, client);
            return 0;
        }
        String query = operands.isEmpty()
                ? ""
                : "?" + operands.get(0) + "=" + URLEncoder.encode(operands.get(1), StandardCharsets.UTF_8);
        JsonObject report = url == null && client.namesCluster()
                ? AddressCheck.ask(client, query)
                : AddressCheck.withAllListeners(ask(url == null ? DEFAULT_URL : url, client, query));
        if (json.isGiven()) {
            print(report.encode());
        } else {
            JsonObject brief = report.getJsonObject("brief", report);
            String impact = report.getString("impact", "");
            if (!impact.isEmpty()) {
                print("! " + impact);
            }
            printFindings(brief, true);
            brief.getJsonArray("gaps").forEach(gap -> print("? " + gap));
            print(report.getString("summary").substring(impact.length()).strip());
            printFindings(brief, false);
        }
        return exitCode.isGiven()
                        && (hasTrouble(report)
                                || !report.getJsonArray("gaps").isEmpty()
                                || !"ok".equals(report.getString("severity")))
                ? TROUBLE
                : 0;
    }

    private void printPage(String url, ClusterConnection client) throws WrongUsageException, InterruptedException {
        JsonObject unused = ask(url, client, ""); // fails if this user may not see the page
        try {
            String ticket = new BrokerHttp(url, client).ticket();
            print("Open " + url);
            if (ticket != null) {
                print("User: " + HttpTickets.USER);
                print("Password: " + ticket);
            }
        } catch (IOException e) {
            throw new StartRefusedException("cannot get a password for " + url + ": " + Reason.of(e), e);
        }
    }

    static JsonObject ask(String url, ClusterConnection client, String query)
            throws WrongUsageException, InterruptedException {
        JsonObject report = new BrokerHttp(url, client).get("/api/why" + query);
        if (!(report.getValue("summary") instanceof String)) {
            throw new StartRefusedException(url + " does not answer as a Highwater broker does");
        }
        return report;
    }

    private static boolean hasTrouble(JsonObject report) {
        return report.getJsonArray("findings").stream().anyMatch(each -> ((JsonObject) each).getBoolean("trouble"));
    }

    /** Those about controllers and brokers, or the others. */
    static List<JsonObject> findings(JsonObject report, boolean ofCluster) {
        return report.getJsonArray("findings").stream()
                .map(JsonObject.class::cast)
                .filter(finding -> finding.getBoolean("cluster", false) == ofCluster)
                .toList();
    }

    private void printFindings(JsonObject report, boolean ofCluster) {
        findings(report, ofCluster)
                .forEach(each -> print((each.getBoolean("trouble") ? "! " : "- ") + each.getString("text")));
    }

    private void print(String line) {
        out.println(Phrases.printable(line));
    }
}
