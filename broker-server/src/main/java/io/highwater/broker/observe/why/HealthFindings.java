package io.highwater.broker.observe.why;

import io.highwater.broker.inspection.BrokerCondition;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.broker.observe.why.WhyReport.Finding;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.PartitionView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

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
                    "BROKER_CUT_OFF",
                    true,
                    "Broker " + id + " is cut off: it has lost the controller and its followers, so it refuses writes."
                            + " Check its network.");
        } else if (own.handedOver()) {
            String cause = own.has(BrokerCondition.HANDED_OVER)
                    ? ". Its log has the cause."
                    : ", because " + BrokerCondition.named(own.condition()).clause() + ".";
            add(
                    "BROKER_HANDED_OVER",
                    false,
                    "Broker " + id + " has handed over partitions until it has been well for a while" + cause);
        }
    }

    private void addLinksTo(int id) {
        List<Integer> followers = nodes.saying(each -> each.cannotFetchFrom().contains(id));
        if (!followers.isEmpty()) {
            boolean matters = partitions.stream()
                    .anyMatch(each -> each.assignedTo(id) && followers.stream().anyMatch(each::assignedTo));
            add(
                    "LINK_BROKEN",
                    matters,
                    Sentences.of(Sentences.brokers(followers) + " cannot fetch from broker " + id)
                            + (NodeFindings.refusedBy(id, nodes).containsAll(followers)
                                    ? " It refuses the login."
                                    : followers.size() == 1
                                            ? " Check the network between them."
                                            : " Check broker " + id + ", its network and its address."));
        }
        NodeHealth own = health.get(id);
        List<Integer> others = nodes.saying(each -> each.unreachable().contains(id)).stream()
                .filter(other -> !followers.contains(other))
                .filter(other -> own == null || !own.cannotFetchFrom().contains(other))
                .toList();
        if (!others.isEmpty() && !nodes.silent().contains(id) && (own == null || own.has(BrokerCondition.WELL))) {
            add(
                    "LINK_BROKEN",
                    false,
                    Sentences.of(Sentences.brokers(others) + " cannot reach broker " + id + ", or "
                            + (others.size() == 1 ? "gets" : "get") + " no fetches from it"));
        }
    }

    private void addFlapping(int id) {
        add(
                "BROKER_FLAPS",
                false,
                "Broker " + id + " drops out again and again, so it waits longer each time before it leads."
                        + " Check its machine and its network.");
    }

    private void add(String cause, boolean isTrouble, String text) {
        findings.add(new Finding(cause, isTrouble, null, text, true));
    }
}
