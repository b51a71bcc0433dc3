package io.highwater.cli;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.inspection.Cause;
import io.highwater.cli.AddressTrial.Fault;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.client.ClusterConnection.Cluster;
import io.highwater.console.why.Advertised.Address;
import io.highwater.console.why.WhyReport;
import io.highwater.controlplane.Hosts;
import io.highwater.scheduling.ThreadPool;
import io.highwater.text.Phrases;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/**
 * Adds to an answer of {@code why} the advertised addresses that do not work from this machine. With bootstrap servers
 * it tries the addresses that these give to a client. Otherwise it tries those of all listeners, and one listener that
 * works is enough.
 */
final class AddressCheck {
    /** More are not tried. */
    private static final int MAX_ADDRESSES = 512;

    private static final int THREADS = 128;

    /** More addresses with the same cause share a sentence in the brief form. */
    private static final int MAX_DETAILED = 3;

    private AddressCheck() {}

    private record Failed(Address address, Fault fault) {}

    /** Asks the cluster of these bootstrap servers, and adds a finding for each address that fails. */
    static JsonObject ask(ClusterConnection client, String query) throws WrongUsageException, InterruptedException {
        Cluster cluster = client.askBootstrapServers();
        List<Address> addresses = cluster == null
                ? List.of()
                : cluster.brokers().stream()
                        .map(broker -> new Address(broker.id(), "", "", broker.host(), broker.port()))
                        .toList();
        List<Failed> failed =
                cluster == null ? List.of() : failed(addresses, cluster.id(), address -> client.settings());
        if (failed.isEmpty()) {
            return WhyCommand.ask(HttpSearch.find(client), client, query);
        }
        if (failed.size() == addresses.size()) {
            return add(withoutBrokers("name the HTTP port of one with --url"), failed, null);
        }
        String url;
        try {
            url = HttpSearch.find(client);
        } catch (StartRefusedException e) {
            return add(withoutBrokers(String.valueOf(e.getMessage())), failed, null);
        }
        return add(WhyCommand.ask(url, client, query), failed, null);
    }

    /** No login goes to an address that only an answer over HTTP has named. */
    static JsonObject withAllListeners(JsonObject report) {
        if (!(report.getValue("advertised") instanceof JsonObject advertised)) {
            return report;
        }
        List<Address> addresses = advertised.getJsonArray("addresses").stream()
                .map(each -> ((JsonObject) each))
                .map(each -> new Address(
                        each.getInteger("broker"),
                        each.getString("listener"),
                        each.getString("protocol"),
                        each.getString("host"),
                        each.getInteger("port")))
                .toList();
        List<Failed> failed = failed(
                addresses,
                advertised.getString("clusterId"),
                address -> address.protocol().equals("PLAINTEXT") ? Map.of() : null);
        String working = addresses.stream()
                .map(Address::listener)
                .filter(listener -> failed.stream()
                        .noneMatch(each -> each.address.listener().equals(listener)))
                .findFirst()
                .orElse(null);
        return failed.isEmpty() ? report : add(report, failed, working);
    }

    private static List<Failed> failed(
            List<Address> addresses, String clusterId, Function<Address, @Nullable Map<String, ?>> client) {
        ExecutorService threads = new ThreadPool("highwater-address-check", THREADS, ThreadPool.LIMITED_BY_CALLER);
        try {
            List<CompletableFuture<@Nullable Fault>> trials = new ArrayList<>();
            for (Address each : addresses.subList(0, Math.min(MAX_ADDRESSES, addresses.size()))) {
                Node broker = new Node(each.broker(), each.host(), each.port());
                trials.add(CompletableFuture.<@Nullable Fault>supplyAsync(
                        () -> AddressTrial.of(broker, clusterId, client.apply(each)), threads));
            }
            List<Failed> failed = new ArrayList<>();
            for (int i = 0; i < trials.size(); i++) {
                Fault fault = trials.get(i).join();
                if (fault != null) {
                    failed.add(new Failed(addresses.get(i), fault));
                }
            }
            return failed;
        } finally {
            threads.shutdown();
        }
    }

    private static JsonObject withoutBrokers(String reason) {
        return new JsonObject()
                .put("summary", "")
                .put("findings", new JsonArray())
                .put("gaps", new JsonArray().add("The brokers could not be asked: " + reason + "."))
                .put("events", new JsonArray());
    }

    /** @param working a listener whose addresses all work; null if there is none */
    private static JsonObject add(JsonObject report, List<Failed> failed, @Nullable String working) {
        JsonObject shown = report.getJsonObject("brief", report);
        JsonObject brief = new JsonObject()
                .put("findings", shown.getJsonArray("findings").copy())
                .put("gaps", shown.getJsonArray("gaps"));
        insert(brief, merged(failed, brief, working));
        insert(
                report,
                failed.stream().map(each -> finding(List.of(each), working)).toList());
        if (report.containsKey("brief")
                || brief.getJsonArray("findings").size()
                        < report.getJsonArray("findings").size()) {
            report.put("brief", brief);
        }
        // Only a summary without trouble says that all is well.
        String summary = report.getString("summary");
        summary = (WhyReport.OK.equals(report.getString("severity")) ? report.getString("description") : summary)
                + " From this machine, "
                + (failed.size() == 1 ? "1 advertised address does" : failed.size() + " advertised addresses do")
                + " not work.";
        if (working == null) {
            report.put("severity", WhyReport.CRITICAL);
        }
        return report.put("summary", summary.strip());
    }

    /** Leaves out the brokers of a rack that is in trouble, because its finding explains them. */
    private static List<JsonObject> merged(List<Failed> failed, JsonObject brief, @Nullable String working) {
        Set<Object> explained = new HashSet<>();
        WhyCommand.findings(brief, true).stream()
                .filter(each -> each.getBoolean("trouble")
                        && Cause.isAmong(Set.of(Cause.RACK_FENCED, Cause.RACK_SILENT), each.getString("cause")))
                .forEach(each -> each.getJsonArray("brokers").forEach(explained::add));
        return failed.stream()
                .filter(each -> !explained.contains(each.address.broker()))
                .collect(Collectors.groupingBy(each -> each.fault.cause(), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(alike -> alike.size() > MAX_DETAILED
                        ? Stream.of(alike)
                        : alike.stream().map(List::of))
                .map(alike -> finding(alike, working))
                .toList();
    }

    /** After the other findings about nodes. */
    private static void insert(JsonObject lists, List<JsonObject> findings) {
        int at = WhyCommand.findings(lists, true).size();
        for (JsonObject each : findings) {
            lists.getJsonArray("findings").add(at++, each);
        }
    }

    private static JsonObject finding(List<Failed> alike, @Nullable String working) {
        String more = alike.size() == 1 ? "" : " The same cause holds for " + (alike.size() - 1) + " more addresses.";
        return new JsonObject()
                .put("cause", alike.get(0).fault.cause().name())
                .put("trouble", working == null)
                .putNull("member")
                .put("text", sentence(alike.get(0), working) + more)
                .put("cluster", true)
                .put(
                        "brokers",
                        new JsonArray(alike.stream()
                                .map(each -> each.address.broker())
                                .distinct()
                                .sorted()
                                .toList()));
    }

    private static String sentence(Failed failed, @Nullable String working) {
        Address address = failed.address;
        return Phrases.printable("Broker " + address.broker() + " advertises "
                + Hosts.withPort(Phrases.cut(address.host()), address.port())
                + (address.listener().isEmpty() ? "" : " for listener " + address.listener()) + ", but "
                + failed.fault.clause() + ". "
                + (working == null
                        ? "Clients use that address after their first request. If the broker runs, correct its advertised.listeners, or the network."
                        : "Clients here can use listener " + working
                                + "; for the other one, correct advertised.listeners."));
    }
}
