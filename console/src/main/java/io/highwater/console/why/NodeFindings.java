package io.highwater.console.why;

import static io.highwater.console.why.Sentences.count;

import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.QuorumState;
import io.highwater.controlplane.UnlistedControllers;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What is wrong with controllers and brokers, the worst first. Each answer begins with these. Pure. */
final class NodeFindings {
    /** These are named from the metadata and the brokers' health, which say more. */
    private static final Set<Cause> NAMED_OTHERWISE =
            Set.of(Cause.BROKER_FENCED, Cause.BROKER_CUT_OFF, Cause.BROKER_HANDED_OVER);

    private final Evidence.Nodes nodes;
    private final Collection<BrokerView> brokers;
    private final List<PartitionView> partitions;
    private final RackFindings racks;
    private final List<Finding> findings = new ArrayList<>();

    /** The conditions that are about the whole cluster, and have a finding. */
    private final Set<Condition> named = new HashSet<>();

    /** What is known about a fenced broker, as the predicate of a sentence about one, and about several. */
    private enum Fencing {
        SILENT(
                "does not answer, and the controller has fenced it",
                "do not answer, and the controller has fenced them"),
        WITHOUT_CONTROLLER(
                "runs, but is fenced, because it does not reach the active controller",
                "run, but are fenced, because they do not reach the active controller"),
        REQUESTED(
                "is fenced at its own request, so it leads nothing",
                "are fenced at their own request, so they lead nothing"),
        UNKNOWN(
                "is fenced, so it leads nothing. It may be stopped or starting; its log says more",
                "are fenced, so they lead nothing. They may be stopped or starting; their logs say more");

        private final String ofOne;
        private final String ofSeveral;

        Fencing(String ofOne, String ofSeveral) {
            this.ofOne = ofOne;
            this.ofSeveral = ofSeveral;
        }
    }

    private NodeFindings(Evidence evidence, List<PartitionView> partitions) {
        this.nodes = evidence.nodes();
        this.brokers = evidence.image().brokers();
        this.partitions = partitions;
        this.racks = new RackFindings(evidence);
    }

    /** @param partitions those in question. A broker is only trouble if it has a replica of one */
    static List<Finding> of(Evidence evidence, List<PartitionView> partitions) {
        NodeFindings found = new NodeFindings(evidence, partitions);
        found.addQuorum();
        found.addUnlistedControllers(evidence.image());
        found.addFenced();
        found.findings.addAll(HealthFindings.of(evidence, partitions));
        found.nodes.conditions().forEach((node, all) -> all.forEach(each -> found.addCondition(node, each)));
        found.nodes.facts().forEach(found::addOfflineReplicas);
        found.addCordoned(evidence.image());
        return found.racks.before(found.findings, found::hasReplica);
    }

    /** The answer about something that the metadata lack; null if they are current, and no client was refused. */
    static @Nullable WhyReport ofMissing(Evidence evidence, String subject, List<Finding> refusals) {
        if (evidence.nodes().quorum().hasActiveController() && evidence.image().offset() >= 0) {
            return ofAbsent(evidence, subject, refusals);
        }
        return withRefusals(
                evidence,
                "Node " + evidence.nodes().self() + " knows no " + subject + ", but its metadata may be out of date.",
                refusals);
    }

    /** The same for something that certainly does not exist. */
    static @Nullable WhyReport ofAbsent(Evidence evidence, String subject, List<Finding> refusals) {
        return refusals.isEmpty()
                ? null
                : withRefusals(
                        evidence,
                        "There is no " + subject + "."
                                + (refusals.stream().allMatch(DeadLetterFindings::isOwn)
                                        ? ""
                                        : " Clients that were refused may have meant it."),
                        refusals);
    }

    /** An answer that has only what is wrong with nodes, and refusals. */
    static WhyReport withRefusals(Evidence evidence, String summary, List<Finding> refusals) {
        List<Finding> findings = new ArrayList<>(of(evidence, List.of()));
        findings.addAll(refusals);
        evidence.notes().forEach(note -> findings.add(Finding.of(note)));
        return WhyReport.of(evidence, null, summary, summary, findings, List.of());
    }

    private void addQuorum() {
        QuorumState quorum = nodes.quorum();
        // A voter that misses the short roll call is only slow if it leads the quorum, or says that it follows the
        // leader.
        List<Integer> following = quorum.hasActiveController() ? nodes.saying(NodeHealth::hasController) : List.of();
        List<Integer> silent = quorum.silentVoters().stream()
                .filter(id -> id != quorum.activeController() && !following.contains(id))
                .filter(id -> !quorum.refusingVoters().contains(id))
                .toList();
        quorum.refusingVoters()
                .forEach(
                        id -> add(
                                Cause.NODE_LOGIN_REFUSED,
                                true,
                                "Node " + nodes.self() + " cannot log in to controller " + id
                                        + ". Compare the users and passwords in sasl.jaas.config of their controller listeners."));
        int answering = quorum.voters().size() - silent.size();
        String rollCall = answering + " of " + count(quorum.voters().size(), "voter")
                + (answering == 1 ? " answers" : " answer") + " node " + nodes.self() + ", and " + quorum.majority()
                + (quorum.majority() == 1 ? " is" : " are") + " needed";
        String controllers = (silent.size() == 1 ? "controller " : "controllers ") + Sentences.names(silent);
        String effect = " Until then no leader is elected, no ISR changes, and the metadata here may be out of date.";
        if (quorum.hasActiveController()) {
            if (!silent.isEmpty()) {
                add(
                        Cause.CONTROLLER_SILENT,
                        answering < quorum.majority(),
                        Sentences.of(
                                controllers + (silent.size() == 1 ? " does" : " do") + " not answer: " + rollCall));
            }
        } else if (!nodes.betterConnected().isEmpty()) {
            List<Integer> others = nodes.betterConnected();
            add(
                    Cause.NO_ACTIVE_CONTROLLER,
                    true,
                    "No active controller answers node " + nodes.self() + ", but " + Sentences.brokers(others)
                            + (others.size() == 1 ? " has" : " have") + " one. Check the network and the load of node "
                            + nodes.self() + ", and ask another node: the metadata here may be out of date.");
        } else if (!silent.isEmpty() && answering < quorum.majority()) {
            add(
                    Cause.NO_ACTIVE_CONTROLLER,
                    true,
                    "No active controller: " + rollCall + ". Start " + controllers + ", or check the network."
                            + effect);
        } else {
            add(
                    Cause.NO_ACTIVE_CONTROLLER,
                    true,
                    "No active controller answers node " + nodes.self()
                            + (quorum.voters().isEmpty() ? "" : ", although " + rollCall)
                            + ". If that lasts, read the logs of the controllers." + effect);
        }
    }

    private void addUnlistedControllers(ClusterImage image) {
        List<Integer> voters =
                nodes.quorum().voters().stream().map(QuorumState.Voter::id).toList();
        voters.stream()
                .filter(image::namesNoOtherController)
                .flatMap(id -> UnlistedControllers.warning(id, voters).stream())
                .forEach(warning -> add(Cause.CONTROLLERS_UNLISTED, false, warning));
    }

    private void addFenced() {
        for (BrokerView broker :
                brokers.stream().sorted(Comparator.comparingInt(BrokerView::id)).toList()) {
            int id = broker.id();
            if (broker.fenced()) {
                Fencing why = whyFenced(id);
                add(
                        Cause.BROKER_FENCED,
                        hasReplica(id),
                        id,
                        "Broker " + id + " " + why.ofOne + ".",
                        Merge.ofEqual(
                                why,
                                ids -> Sentences.eachBroker(ids) + " " + why.ofSeveral + "." + racks.shareOfRack(ids)));
            } else if (broker.inControlledShutdown()) {
                add(
                        Cause.BROKER_STOPPING,
                        false,
                        id,
                        "Broker " + id + " is shutting down.",
                        Merge.ofEqual(Cause.BROKER_STOPPING, ids -> Sentences.eachBroker(ids) + " are shutting down."));
            }
        }
    }

    private Fencing whyFenced(int id) {
        if (nodes.silent().contains(id)) {
            return Fencing.SILENT;
        }
        if (nodes.withoutController().contains(id)) {
            return Fencing.WITHOUT_CONTROLLER;
        }
        return nodes.saying(NodeHealth::handedOver).contains(id) ? Fencing.REQUESTED : Fencing.UNKNOWN;
    }

    /** The metadata show a drain, but not the other reasons. */
    private void addCordoned(ClusterImage image) {
        for (int id : cordoned(image)) {
            boolean isDrained = StoredMoves.isDrained(image, id);
            Function<List<Integer>, String> sentence = ids -> cordonOf(ids)
                    + (isDrained
                            ? " That is part of a drain."
                            : " The cause is cordoned.log.dirs, or a lack of room for more partitions.");
            add(
                    Cause.BROKER_CORDONED,
                    false,
                    id,
                    sentence.apply(List.of(id)),
                    Merge.ofEqual(List.of(Cause.BROKER_CORDONED, isDrained), sentence));
        }
    }

    /** Ascending. */
    static List<Integer> cordoned(ClusterImage image) {
        return image.brokers().stream()
                .map(BrokerView::id)
                .filter(image::isCordoned)
                .sorted()
                .toList();
    }

    static String cordonOf(List<Integer> ids) {
        return Sentences.eachBroker(ids) + (ids.size() == 1 ? " is cordoned, so it gets" : " are cordoned, so they get")
                + " no new replicas.";
    }

    private void addCondition(int node, Condition condition) {
        boolean isBroker = brokers.stream().anyMatch(broker -> broker.id() == node);
        String clause = condition.clauseAbout((isBroker ? "broker " : "node ") + node);
        Cause cause = Cause.named(condition.cause()).orElse(Cause.OTHER);
        switch (cause) {
            case DISK_STALLED -> {
                // A broker whose disk hangs holds back all partitions in whose ISR it is, on whichever disk.
                boolean holds = partitions.stream()
                        .anyMatch(each -> each.inSyncReplicas().contains(node));
                String effect =
                        holds ? "; writes can wait for it" : hasReplica(node) ? "; other brokers have taken over" : "";
                add(node, condition, holds || (!isBroker && condition.keepsFromServing()), clause + effect);
            }
            case DISK_FULL, DIRECTORY_OFFLINE -> add(node, condition, hasReplica(node), clause);
            case STATE_TOPIC_MISSING, RESTORE_UNFINISHED -> {
                if (named.add(condition)) {
                    add(node, condition, true, condition.text());
                }
            }
            default -> {
                if (!NAMED_OTHERWISE.contains(cause)) {
                    add(node, condition, true, clause);
                }
            }
        }
    }

    private void add(int node, Condition condition, boolean isTrouble, String clause) {
        String text =
                Phrases.printable((Sentences.of(clause.replaceFirst("\\.$", "")) + " " + condition.remedy()).strip());
        Merge merge = Merge.byExampleOfBrokers(List.of(condition.cause(), isTrouble));
        findings.add(new Finding(condition.cause(), isTrouble, null, text, true, List.of(node), merge));
    }

    /** Unless a failed directory explains them. */
    private void addOfflineReplicas(int broker, NodeFacts facts) {
        if (facts.offlineReplicas() > 0 && facts.directories().stream().allMatch(NodeFacts.Directory::online)) {
            add(
                    Cause.REPLICAS_OFFLINE,
                    false,
                    broker,
                    "Broker " + broker + " has " + count(facts.offlineReplicas(), "offline replica")
                            + ". Its log has the cause.",
                    Merge.byExampleOfBrokers(Cause.REPLICAS_OFFLINE));
        }
    }

    /** The brokers that cannot log in to this one. */
    static List<Integer> refusedBy(int broker, Evidence.Nodes nodes) {
        String subject = Condition.loginRefusedBy(broker).subject();
        return nodes.conditions().entrySet().stream()
                .filter(node ->
                        node.getValue().stream().anyMatch(each -> each.subject().equals(subject)))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Whether the topic of a coordinator cannot be created. */
    static boolean lacksStateTopic(Evidence.Nodes nodes) {
        return nodes.conditions().values().stream()
                .flatMap(List::stream)
                .anyMatch(each -> Cause.STATE_TOPIC_MISSING.is(each.cause()));
    }

    private boolean hasReplica(int broker) {
        return partitions.stream().anyMatch(partition -> partition.assignedTo(broker));
    }

    /** About the quorum. */
    private void add(Cause cause, boolean isTrouble, String text) {
        findings.add(Finding.ofNodes(cause, isTrouble, List.of(), text));
    }

    private void add(Cause cause, boolean isTrouble, int broker, String text, Merge merge) {
        findings.add(Finding.ofNodes(cause, isTrouble, List.of(broker), text).with(merge));
    }
}
