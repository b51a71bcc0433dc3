package io.highwater.console.why;

import static io.highwater.text.Phrases.duration;
import static io.highwater.text.Phrases.quoted;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.journal.KnownCauses;
import io.highwater.broker.inspection.journal.RefusalReport;
import io.highwater.broker.inspection.journal.RefusalReport.Sender;
import io.highwater.broker.inspection.journal.RefusalReport.Subject;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * What brokers have refused lately: one finding for each cause and API, the trouble first. A refusal that names no topic
 * and no group, such as a failed login, can concern any of them, so it is in every answer. Pure.
 */
final class RefusalFindings {
    /** More get no sentence. */
    static final int MAX_FINDINGS = 30;

    /** The requests without a topic or a group that writers and readers depend on. Closed connections have no API. */
    private static final Set<String> OF_ANY_SUBJECT = Set.of(
            "",
            "ApiVersions",
            "SaslHandshake",
            "SaslAuthenticate",
            "Metadata",
            "FindCoordinator",
            "Produce",
            "Fetch",
            "InitProducerId",
            "AddPartitionsToTxn",
            "EndTxn");

    /** These have topics. A row without one is about too many to name. */
    private static final Set<String> OF_TOPICS = Set.of("Metadata", "Produce", "Fetch");

    private final Evidence.Nodes nodes;
    private final ClusterImage image;
    private final List<Row> rows = new ArrayList<>();

    /**
     * @param refusal with the name of its topic in place of the id, if the topic exists
     * @param knownCause sentences; empty if no node knows more than the error
     */
    private record Row(int broker, RefusalReport refusal, RefusalWeight weight, String knownCause) {
        Subject subject() {
            return refusal.subject();
        }

        Row as(RefusalWeight other) {
            return new Row(broker, refusal, other, knownCause);
        }
    }

    private RefusalFindings(Evidence evidence) {
        this.nodes = evidence.nodes();
        this.image = evidence.image();
        evidence.nodes().facts().forEach((broker, facts) -> {
            NodeFacts.RefusedClients refused = facts.refusedClients();
            if (refused != null) {
                refused.recent().forEach(each -> add(broker, each));
            }
        });
    }

    static List<Finding> ofCluster(Evidence evidence) {
        return findings(new RefusalFindings(evidence).rows);
    }

    /** If the topic does not exist, each request for it is worth a note. */
    static List<Finding> ofTopic(Evidence evidence, String topic) {
        RefusalFindings all = new RefusalFindings(evidence);
        Predicate<Row> namesIt = row -> row.subject().topic().equals(topic);
        return findings(all.rows.stream()
                .filter(namesIt.or(RefusalFindings::mayConcernAny))
                .map(row -> row.weight == RefusalWeight.HIDDEN && namesIt.test(row) && all.lacksTopic(row.refusal)
                        ? row.as(RefusalWeight.NOTE)
                        : row)
                .map(RefusalFindings::forOneSubject)
                .toList());
    }

    /** A fetch does not name its group, so it is matched to a member by its client id and its host. */
    static List<Finding> ofGroup(
            Evidence evidence, String group, List<GroupMember> members, Collection<String> topics) {
        Set<List<String>> clients = members.stream()
                .map(member -> List.of(member.clientId(), member.host()))
                .collect(Collectors.toSet());
        Predicate<Row> isOfMember = row -> row.subject().group().isEmpty()
                && !row.refusal.api().equals("Produce")
                && topics.contains(row.subject().topic())
                && clients.contains(List.of(
                        row.refusal.sender().clientId(), row.refusal.sender().host()));
        return findings(new RefusalFindings(evidence)
                .rows.stream()
                        .filter(row -> row.subject().group().equals(Phrases.cut(group))
                                || isOfMember.test(row)
                                || (mayConcernAny(row) && !isOfProducer(row)))
                        .map(RefusalFindings::forOneSubject)
                        .toList());
    }

    private static boolean mayConcernAny(Row row) {
        Subject subject = row.subject();
        return subject.topic().isEmpty()
                && subject.topicId().isEmpty()
                && subject.group().isEmpty()
                && (OF_ANY_SUBJECT.contains(row.refusal.api())
                        || row.refusal.sender().equals(Sender.OTHERS));
    }

    /** A row that had no room for its subject may be about any, so it is no trouble of the one in question. */
    private static Row forOneSubject(Row row) {
        String api = row.refusal.api();
        boolean hasLostSubject = row.subject().equals(Subject.NONE)
                && (OF_TOPICS.contains(api)
                        || (!api.isEmpty() && row.refusal.sender().equals(Sender.OTHERS)));
        return hasLostSubject && row.weight == RefusalWeight.TROUBLE ? row.as(RefusalWeight.NOTE) : row;
    }

    private static boolean isOfProducer(Row row) {
        return row.refusal.api().contains("Produce")
                || !row.subject().transactionalId().isEmpty();
    }

    private void add(int broker, RefusalReport sent) {
        RefusalReport refusal = sent.about(named(sent.subject(), image));
        rows.add(new Row(
                broker,
                refusal,
                RefusalWeight.of(refusal, lacksTopic(refusal)),
                knownCause(broker, refusal).orElse("")));
    }

    private Optional<String> knownCause(int broker, RefusalReport refusal) {
        if (Cause.LOGIN_FAILED.is(refusal.cause())) {
            return Optional.of(NodeFindings.refusedBy(broker, nodes))
                    .filter(refused -> !refused.isEmpty())
                    .map(refused -> "At the inter-broker listener, these are logins of " + Sentences.brokers(refused)
                            + ". At another, check the client's user and password.");
        }
        if (Cause.TLS_FAILED.is(refusal.cause())) {
            return nodes.conditions().getOrDefault(broker, List.of()).stream()
                    .filter(each -> Cause.CERTIFICATE_INVALID.is(each.cause())
                            && each.subject().equals(refusal.sender().listener()))
                    .map(each -> Sentences.of(each.text()))
                    .findFirst();
        }
        Errors error = RefusalWeight.errorOf(refusal.cause());
        return error == null ? Optional.empty() : knownCause(broker, refusal, error);
    }

    private Optional<String> knownCause(int broker, RefusalReport refusal, Errors error) {
        Subject subject = refusal.subject();
        return switch (error) {
            case UNKNOWN_TOPIC_OR_PARTITION ->
                image.topic(subject.topic()) != null
                        ? Optional.of(
                                "The topic exists now. It lacks the partition, or was created later, or the broker had not learned of it yet.")
                        : causeOf(subject, Stream.ofNullable(nodes.facts().get(broker)))
                                .filter(cause -> lacksTopic(refusal))
                                .map(KnownCauses.Cause::text);
            case PRODUCER_FENCED, INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE, TRANSACTION_ABORTABLE ->
                causeOf(new Subject("", "", "", subject.transactionalId()), nodes.facts().values().stream())
                        .filter(cause -> cause.isFailure()
                                || error == Errors.PRODUCER_FENCED
                                || error == Errors.INVALID_PRODUCER_EPOCH)
                        .map(KnownCauses.Cause::text);
            case INVALID_REPLICATION_FACTOR, INVALID_REPLICA_ASSIGNMENT ->
                Optional.of(Remedies.of(refusal) + " " + usableBrokers());
            default -> Optional.empty();
        };
    }

    /** What the placement of replicas depends on. */
    private String usableBrokers() {
        List<Integer> cordoned = NodeFindings.cordoned(image);
        long fenced = image.brokers().stream().filter(BrokerView::fenced).count();
        return "The cluster has " + Sentences.count(image.brokers().size(), "broker") + " now"
                + (fenced == 0 ? "." : ", " + fenced + " of them fenced.")
                + (cordoned.isEmpty() ? "" : " " + NodeFindings.cordonOf(cordoned));
    }

    private static Optional<KnownCauses.Cause> causeOf(Subject subject, Stream<NodeFacts> brokers) {
        return brokers.flatMap(facts -> Stream.ofNullable(facts.refusedClients()))
                .flatMap(refused -> refused.causes().stream())
                .filter(cause -> subject.equals(cause.subject()))
                .findFirst();
    }

    static Subject named(Subject subject, ClusterImage image) {
        try {
            TopicView topic = subject.topicId().isEmpty() ? null : image.topic(Uuid.fromString(subject.topicId()));
            return topic == null ? subject : subject.withTopic(topic.name(), "");
        } catch (IllegalArgumentException notAnId) {
            return subject;
        }
    }

    private boolean lacksTopic(RefusalReport refusal) {
        String topic = refusal.subject().topic();
        return refusal.cause().equals(Errors.UNKNOWN_TOPIC_OR_PARTITION.name())
                && !topic.isEmpty()
                && image.topic(topic) == null;
    }

    private static List<Finding> findings(List<Row> rows) {
        Map<List<Object>, List<Row>> alike = rows.stream()
                .filter(row -> row.weight != RefusalWeight.HIDDEN)
                .sorted(Comparator.comparing((Row row) -> row.weight != RefusalWeight.TROUBLE)
                        .thenComparing(row -> row.refusal.sender().equals(Sender.OTHERS))
                        .thenComparingLong(row -> row.refusal.lastAgoMs()))
                .collect(Collectors.groupingBy(
                        row -> List.of(row.refusal.cause(), row.refusal.api(), row.weight, row.knownCause),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return alike.values().stream()
                .limit(MAX_FINDINGS)
                .map(RefusalFindings::finding)
                .toList();
    }

    /** @param alike the newest first */
    private static Finding finding(List<Row> alike) {
        RefusalReport newest = alike.get(0).refusal;
        long count = alike.stream().mapToLong(row -> row.refusal.count()).sum();
        long firstAgoMs =
                alike.stream().mapToLong(row -> row.refusal.firstAgoMs()).max().orElseThrow();
        long lastAgoMs =
                alike.stream().mapToLong(row -> row.refusal.lastAgoMs()).min().orElseThrow();
        String what = newest.api().isEmpty()
                ? " closed " + Sentences.count(count, "connection")
                : (Cause.QUOTA_THROTTLED.is(newest.cause()) ? " throttled " : " refused ")
                        + Sentences.count(count, newest.api() + " request");
        String when = count == 1
                ? ", " + duration(lastAgoMs) + " ago"
                : " in the last " + duration(firstAgoMs) + ", the latest " + duration(lastAgoMs) + " ago";
        String sentence = Sentences.of(Sentences.brokers(
                        alike.stream().map(Row::broker).distinct().sorted().toList())
                + what + " of "
                + Phrases.list(
                        alike.stream().map(RefusalFindings::sender).distinct().toList())
                + subjects(alike) + " with " + newest.cause() + when
                + (newest.message().isEmpty() ? "" : ": " + quoted(newest.message())));
        return new Finding(
                newest.cause(),
                alike.get(0).weight == RefusalWeight.TROUBLE,
                null,
                Phrases.printable(sentence
                        + (count > 1 && alike.stream().allMatch(row -> RefusalWeight.hasStopped(row.refusal))
                                ? " That has stopped. "
                                : " ")
                        + (alike.get(0).knownCause.isEmpty() ? Remedies.of(newest) : alike.get(0).knownCause)));
    }

    private static String sender(Row row) {
        Sender sender = row.refusal.sender();
        if (sender.equals(Sender.OTHERS)) {
            return "further clients";
        }
        return (sender.clientId().isEmpty() ? "a client" : "client " + quoted(sender.clientId())) + " on "
                + sender.host() + (row.refusal.api().isEmpty() ? " at listener " + sender.listener() : "");
    }

    private static String subjects(List<Row> alike) {
        List<String> kinds = new ArrayList<>();
        addNames(kinds, "topic", alike, Subject::topic);
        addNames(kinds, "unknown topic id", alike, Subject::topicId);
        addNames(kinds, "group", alike, Subject::group);
        addNames(kinds, "transactional id", alike, Subject::transactionalId);
        return kinds.isEmpty() ? "" : " for " + String.join(" and ", kinds);
    }

    private static void addNames(List<String> kinds, String kind, List<Row> alike, Function<Subject, String> name) {
        List<String> names = alike.stream()
                .map(row -> name.apply(row.subject()))
                .filter(each -> !each.isEmpty())
                .distinct()
                .map(Phrases::quoted)
                .toList();
        if (!names.isEmpty()) {
            kinds.add(kind + (names.size() == 1 ? " " : "s ") + Phrases.list(names));
        }
    }
}
