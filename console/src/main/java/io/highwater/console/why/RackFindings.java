package io.highwater.console.why;

import io.highwater.broker.inspection.Cause;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.BrokerView;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/** The racks of which each broker is fenced or silent. They explain much else, so an answer begins with them. Pure. */
final class RackFindings {
    /** The errors that clients get for an outage, and that outage. */
    private static final Map<String, Cause> OUTAGES = Map.of(
            Errors.NOT_ENOUGH_REPLICAS.name(), Cause.UNDER_MIN_ISR,
            Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND.name(), Cause.UNDER_MIN_ISR,
            Errors.LEADER_NOT_AVAILABLE.name(), Cause.PARTITION_OFFLINE,
            Errors.NOT_LEADER_OR_FOLLOWER.name(), Cause.PARTITION_OFFLINE);

    private final Evidence evidence;
    private final Evidence.Nodes nodes;

    /** The ids of their brokers, by name. */
    private final Map<String, List<Integer>> racks = new TreeMap<>();

    RackFindings(Evidence evidence) {
        this.evidence = evidence;
        this.nodes = evidence.nodes();
        for (BrokerView broker : evidence.image().brokers()) {
            if (broker.rack() != null) {
                racks.computeIfAbsent(broker.rack(), name -> new ArrayList<>()).add(broker.id());
            }
        }
    }

    /**
     * The findings about racks, then the given ones, but all trouble first. In the brief form, a lost rack's sentence
     * stands for those that only repeat it.
     *
     * @param matters whether a broker has a replica of the partitions in question
     */
    List<Finding> before(List<Finding> others, Predicate<Integer> matters) {
        List<Finding> found = new ArrayList<>();
        List<String> fenced = racksWhere(this::isFenced);
        if (!fenced.isEmpty()) {
            found.add(fenced(fenced, matters));
        }
        List<String> lost = new ArrayList<>(racksWhere(this::isLost));
        lost.removeAll(fenced);
        if (!lost.isEmpty()) {
            found.add(lost(lost, matters));
        }
        List<Finding> all = new ArrayList<>(found);
        List<String> silent = new ArrayList<>(racksWhere(id -> isSilent(id) && !isFenced(id)));
        silent.removeAll(lost);
        if (!silent.isEmpty()) {
            all.add(finding(Cause.RACK_SILENT, false, silent, onlyOverHttp(brokersOf(silent)) + "."));
        }
        for (Finding each : others) {
            all.add(found.stream()
                    .filter(rack -> repeats(each, rack))
                    .findFirst()
                    .map(rack -> each.with(Objects.requireNonNull(rack.merge())))
                    .orElse(each));
        }
        all.sort(Comparator.comparing(finding -> !finding.trouble()));
        return all;
    }

    /**
     * If the loss of a rack has caused outages, the brief form of the cluster's answer keeps to these. It leaves out the
     * errors that clients get for them, and that the rack's other replicas are out of sync.
     */
    static List<Finding> withoutEffects(List<Finding> findings) {
        Finding rack = findings.stream()
                .filter(each ->
                        each.trouble() && Cause.isAmong(Set.of(Cause.RACK_FENCED, Cause.RACK_SILENT), each.cause()))
                .findFirst()
                .orElse(null);
        Set<Cause> outages = findings.stream()
                .flatMap(each -> Cause.named(each.cause()).stream())
                .filter(Cause::isOutage)
                .collect(Collectors.toSet());
        if (rack == null || outages.isEmpty()) {
            return findings;
        }
        Predicate<Finding> isEffect = each -> Cause.UNDER_REPLICATED.is(each.cause())
                ? rack.brokers().containsAll(each.brokers())
                : outages.contains(OUTAGES.getOrDefault(each.cause(), Cause.OTHER));
        Merge merge = Objects.requireNonNull(rack.merge());
        return findings.stream()
                .map(each -> isEffect.test(each) ? each.with(merge) : each)
                .toList();
    }

    /** A sentence, after a space, if all these brokers are a part of one of several racks. */
    String shareOfRack(List<Integer> ids) {
        return racks.entrySet().stream()
                .filter(rack -> racks.size() > 1
                        && rack.getValue().size() > ids.size()
                        && rack.getValue().containsAll(ids))
                .map(rack -> " They are " + ids.size() + " of the "
                        + rack.getValue().size() + " brokers of rack " + Phrases.quoted(rack.getKey()) + ".")
                .findFirst()
                .orElse("");
    }

    /** A fenced broker that answers keeps its own finding, which says why it is fenced. */
    private boolean repeats(Finding finding, Finding rack) {
        return Cause.isAmong(Set.of(Cause.BROKER_FENCED, Cause.BROKER_DOWN, Cause.LINK_BROKEN), finding.cause())
                && finding.brokers().stream()
                        .allMatch(id -> isSilent(id) && rack.brokers().contains(id));
    }

    private Finding fenced(List<String> names, Predicate<Integer> matters) {
        List<Integer> ids = brokersOf(names);
        long silent = ids.stream().filter(this::isSilent).count();
        String predicate = Sentences.be(ids) + " fenced"
                + (silent == 0
                        ? ""
                        : ", and " + (silent == ids.size() ? "" : silent + " of them ") + doNotAnswer(silent));
        return finding(Cause.RACK_FENCED, ids.stream().anyMatch(matters), names, predicate + ".");
    }

    private Finding lost(List<String> names, Predicate<Integer> matters) {
        List<Integer> ids = brokersOf(names);
        List<Integer> fenced = ids.stream().filter(this::isFenced).toList();
        boolean stopsFetches = !nodes.saying(
                        each -> each.cannotFetchFrom().stream().anyMatch(ids::contains))
                .isEmpty();
        String predicate = fenced.isEmpty() && nodes.hasController()
                ? onlyOverHttp(ids)
                : (ids.stream().allMatch(this::isSilent) ? "" : "are fenced or ") + doNotAnswer(ids.size()) + " node "
                        + nodes.self();
        return finding(
                Cause.RACK_SILENT,
                ids.stream().filter(matters).anyMatch(id -> isFenced(id) || stopsFetches || !nodes.hasController()),
                names,
                predicate + "."
                        + (fenced.isEmpty() ? "" : " The controller has fenced " + Sentences.brokers(fenced) + ".")
                        + (stopsFetches ? " Followers cannot fetch from there." : ""));
    }

    private String onlyOverHttp(List<Integer> ids) {
        return doNotAnswer(ids.size()) + " node " + nodes.self() + " over HTTP, but " + Sentences.be(ids)
                + " not fenced";
    }

    private Finding finding(Cause cause, boolean isTrouble, List<String> names, String predicate) {
        List<Integer> ids = brokersOf(names);
        String place = (names.size() == 1 ? "rack " : "racks ")
                + Phrases.list(names.stream().map(Phrases::quoted).toList());
        String text = (ids.size() == 1
                        ? "Broker " + ids.get(0) + ", the only one of " + place + ", "
                        : (ids.size() == 2 ? "Both" : "All " + ids.size()) + " brokers of " + place + " ")
                + predicate;
        return Finding.ofNodes(cause, isTrouble, ids, text).with(new Merge(names, 1, all -> text));
    }

    private static String doNotAnswer(long brokers) {
        return (brokers == 1 ? "does" : "do") + " not answer";
    }

    private List<String> racksWhere(Predicate<Integer> ofEachBroker) {
        return racks.entrySet().stream()
                .filter(rack -> rack.getValue().stream().allMatch(ofEachBroker))
                .map(Map.Entry::getKey)
                .toList();
    }

    private List<Integer> brokersOf(Collection<String> names) {
        return names.stream().map(racks::get).flatMap(List::stream).sorted().toList();
    }

    /** Silence alone may only be a wrong highwater.http.host or a firewall. Without a controller, nothing is fenced. */
    private boolean isLost(int id) {
        return isFenced(id)
                || (isSilent(id)
                        && (!nodes.hasController()
                                || !nodes.saying(each -> each.unreachable().contains(id))
                                        .isEmpty()));
    }

    private boolean isFenced(int id) {
        BrokerView broker = evidence.image().broker(id);
        return broker != null && broker.fenced();
    }

    private boolean isSilent(int id) {
        return nodes.silent().contains(id);
    }
}
