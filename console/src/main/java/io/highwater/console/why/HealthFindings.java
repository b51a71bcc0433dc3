package io.highwater.console.why;

import io.highwater.broker.inspection.BrokerCondition;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.PartitionView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** What brokers say of their health: who is cut off, which links are broken, who has handed over, and who flaps. Pure. */
final class HealthFindings {
    private final Evidence.Nodes nodes;
    private final Map<Integer, NodeHealth> health;
    private final List<PartitionView> partitions;
    private final List<Finding> findings = new ArrayList<>();

    private HealthFindings(Evidence.Nodes nodes, List<PartitionView> partitions) {
        this.nodes = nodes;
        this.health = nodes.health();
        this.partitions = partitions;
    }

    /** @param partitions those in question. A link is only trouble if both ends have a replica of one */
    static List<Finding> of(Evidence evidence, List<PartitionView> partitions) {
        HealthFindings found = new HealthFindings(evidence.nodes(), partitions);
        found.health.forEach(found::addOwn);
        // That nobody reaches a fenced broker is no news.
        evidence.image().brokers().stream()
                .filter(BrokerView::active)
                .map(BrokerView::id)
                .sorted()
                .forEach(found::addLinksTo);
        found.health.values().stream()
                .flatMap(each -> each.flapping().stream())
                .distinct()
                .sorted()
                .forEach(found::addFlapping);
        return found.findings;
    }

    private void addOwn(int id, NodeHealth own) {
        if (own.has(BrokerCondition.CUT_OFF)) {
            add(
                    Cause.BROKER_CUT_OFF,
                    true,
                    id,
                    "Broker " + id + " is cut off: it has lost the controller and its followers, so it refuses writes."
                            + " Check its network.",
                    Merge.ofEqual(
                            Cause.BROKER_CUT_OFF,
                            ids -> Sentences.eachBroker(ids)
                                    + " are cut off: they have lost the controller and their followers, so they refuse writes."
                                    + " Check their network."));
        } else if (own.handedOver()) {
            BrokerCondition condition = BrokerCondition.named(own.condition());
            String cause = condition == BrokerCondition.HANDED_OVER
                    ? ". Its log has the cause."
                    : ", because " + condition.clause() + ".";
            add(
                    Cause.BROKER_HANDED_OVER,
                    false,
                    id,
                    "Broker " + id + " has handed over partitions until it has been well for a while" + cause,
                    Merge.byExampleOfBrokers(List.of(Cause.BROKER_HANDED_OVER, condition)));
        }
    }

    private void addLinksTo(int id) {
        if (nodes.dead().contains(id)) {
            Function<List<Integer>, String> sentence = ids -> Sentences.eachBroker(ids) + " " + Sentences.be(ids)
                    + " down, or cannot be reached: no answer comes by HTTP or by Kafka's protocol.";
            add(Cause.BROKER_DOWN, true, id, sentence.apply(List.of(id)), Merge.ofEqual(Cause.BROKER_DOWN, sentence));
            return;
        }
        List<Integer> followers = followersWithout(List.of(id));
        if (!followers.isEmpty()) {
            boolean matters = partitions.stream()
                    .anyMatch(each -> each.assignedTo(id) && followers.stream().anyMatch(each::assignedTo));
            boolean refusesLogin = NodeFindings.refusedBy(id, nodes).containsAll(followers);
            // If the leader does not answer here either, it does not matter which followers miss it.
            boolean isSilent = nodes.silent().contains(id);
            add(
                    Cause.LINK_BROKEN,
                    matters,
                    id,
                    Sentences.of(Sentences.brokers(followers) + " cannot fetch from broker " + id)
                            + (refusesLogin
                                    ? " It refuses the login."
                                    : followers.size() == 1
                                            ? " Check the network between them."
                                            : " Check broker " + id + ", its network and its address."),
                    new Merge(
                            List.of(Cause.LINK_BROKEN, refusesLogin, isSilent),
                            isSilent ? 2 : Merge.MAX_DETAILED + 1,
                            all -> brokenLinks(Merge.brokersOf(all), refusesLogin)));
        }
        NodeHealth own = health.get(id);
        List<Integer> others = nodes.saying(each -> each.unreachable().contains(id)).stream()
                .filter(other -> !followers.contains(other))
                .filter(other -> own == null || !own.cannotFetchFrom().contains(other))
                .toList();
        if (!others.isEmpty() && !nodes.silent().contains(id) && (own == null || own.has(BrokerCondition.WELL))) {
            add(
                    Cause.LINK_BROKEN,
                    false,
                    id,
                    Sentences.of(Sentences.brokers(others) + " cannot reach broker " + id + ", or "
                            + (others.size() == 1 ? "gets" : "get") + " no fetches from it"),
                    Merge.byExampleOfBrokers(Cause.LINK_BROKEN));
        }
    }

    private String brokenLinks(List<Integer> leaders, boolean refuseLogin) {
        return "Followers on " + Sentences.brokers(followersWithout(leaders)) + " cannot fetch from leaders on "
                + Sentences.brokers(leaders)
                + (refuseLogin
                        ? ", which refuse the login."
                        : ". Check these brokers, their network and their addresses.");
    }

    /** The brokers that cannot fetch from one of these. */
    private List<Integer> followersWithout(List<Integer> leaders) {
        return nodes.saying(each -> leaders.stream().anyMatch(each.cannotFetchFrom()::contains));
    }

    private void addFlapping(int id) {
        add(
                Cause.BROKER_FLAPS,
                false,
                id,
                "Broker " + id + " drops out again and again, so it waits longer each time before it leads."
                        + " Check its machine and its network.",
                Merge.ofEqual(
                        Cause.BROKER_FLAPS,
                        ids -> Sentences.eachBroker(ids)
                                + " drop out again and again, so they wait longer each time before they lead."
                                + " Check their machines and their network."));
    }

    private void add(Cause cause, boolean isTrouble, int broker, String text, Merge merge) {
        findings.add(Finding.ofNodes(cause, isTrouble, List.of(broker), text).with(merge));
    }
}
