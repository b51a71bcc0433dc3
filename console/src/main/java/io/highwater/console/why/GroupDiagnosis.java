package io.highwater.console.why;

import static io.highwater.console.why.Sentences.count;
import static io.highwater.text.Phrases.duration;
import static io.highwater.text.Phrases.quoted;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.CoordinatedGroup.Committed;
import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.console.why.Evidence.Coordinated;
import io.highwater.console.why.Setbacks.Setback;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.PartitionView;
import io.highwater.coordination.history.GroupCause;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The answer about one group. Pure. */
final class GroupDiagnosis {
    /** A rebalance counts as trouble from then on: members need up to two heartbeats for a healthy one. */
    private static final long SLOW_REBALANCE_MS = 15_000;

    /** A job that never commits would not run three times within this time. */
    private static final long CRASH_LOOP_MS = 60_000;

    /** More topics get no sentence. */
    private static final int MAX_TOPICS = 3;

    /** With one of these facts, the summary does not say that all is well. */
    private static final Set<Cause> DOUBTS =
            Set.of(Cause.NEVER_WRITTEN, Cause.SUBSCRIPTIONS_DIFFER, Cause.COMMIT_WENT_BACK);

    private final Evidence evidence;
    private final int coordinator;
    private final GroupDetails details;
    private final CoordinatedGroup group;
    private final List<Setback> setbacks;
    private final List<Finding> progress;
    private final RecentEvents recent;
    private final GroupLag lag;

    GroupDiagnosis(Evidence evidence, Coordinated found) {
        this.evidence = evidence;
        this.coordinator = found.coordinator();
        this.details = found.details();
        this.group = details.group();
        this.lag = GroupLag.of(evidence, group);
        this.setbacks = Setbacks.of(evidence, details);
        this.progress = ProgressFindings.of(evidence, details);
        List<GroupEventReport> events = new ArrayList<>(evidence.events(group.id()));
        setbacks.stream().filter(each -> each.sentence() == null).forEach(each -> events.add(each.event()));
        this.recent = RecentEvents.of(events, evidence.wallMs());
    }

    /** Null if there is no such group, and no client was refused that may have meant it. */
    static @Nullable WhyReport of(Evidence evidence, String id) {
        List<Coordinated> found = evidence.groups();
        return found.isEmpty() ? withoutCoordinator(evidence, id) : new GroupDiagnosis(evidence, found.get(0)).report();
    }

    private static @Nullable WhyReport withoutCoordinator(Evidence evidence, String id) {
        PartitionView state = evidence.statePartition(id);
        List<Finding> refusals = new ArrayList<>(DeadLetterFindings.ofGroup(evidence, id));
        refusals.addAll(RefusalFindings.ofGroup(evidence, id, List.of(), List.of()));
        if (state == null && NodeFindings.lacksStateTopic(evidence.nodes())) {
            return NodeFindings.withRefusals(
                    evidence, "There is no group " + quoted(id) + ", nor any other.", refusals);
        }
        if (state == null) {
            return NodeFindings.ofMissing(evidence, "group " + quoted(id), refusals);
        }
        GroupFacts facts = evidence.facts().get(state.leader());
        boolean isAbsent = facts != null && facts.ready();
        RecentEvents recent = RecentEvents.of(evidence.events(id), evidence.wallMs());
        if (isAbsent && ofCoordinator(evidence, state).isEmpty()) {
            return recent.beginnings(Long.MAX_VALUE).stream()
                    .filter(each -> Cause.OFFSETS_EXPIRED.is(each.cause()))
                    .findFirst()
                    .map(expiry -> NodeFindings.withRefusals(
                            evidence,
                            "There is no group " + quoted(id) + " any more.",
                            Stream.concat(Stream.of(expiry), refusals.stream()).toList()))
                    .orElseGet(() -> NodeFindings.ofAbsent(evidence, "group " + quoted(id), refusals));
        }
        List<Finding> findings = new ArrayList<>(NodeFindings.of(evidence, List.of(state)));
        String summary = "The state of group " + quoted(id) + " is not known";
        if (state.leader() == PartitionView.NO_LEADER) {
            summary += ".";
            findings.add(new Finding(
                    Cause.COORDINATOR_OFFLINE,
                    true,
                    null,
                    "It has no coordinator, so it can neither rebalance nor commit: no replica of " + state.topic()
                            + "-" + state.index() + " on " + Sentences.brokers(state.replicas()) + " can lead."));
        } else {
            summary = isAbsent
                    ? "There is no group " + quoted(id) + ", and its coordinator could not store one now."
                    : summary + ": its coordinator is broker " + state.leader() + ".";
            findings.addAll(ofCoordinator(evidence, state));
        }
        findings.addAll(refusals);
        findings.addAll(recent.findings(Set.of()));
        return WhyReport.of(
                evidence, Impact.ofGroup(evidence, List.of(), state), summary, summary, findings, newest(recent));
    }

    private static List<Finding> ofCoordinator(Evidence evidence, PartitionView state) {
        return new PartitionFindings(evidence, List.of(state))
                .ofWriting().stream()
                        .map(each -> new Finding(
                                each.cause(),
                                true,
                                null,
                                "Its commits and rebalances are stored in " + Evidence.name(state) + ". "
                                        + each.text()))
                        .toList();
    }

    private WhyReport report() {
        List<PartitionView> read = evidence.views(Evidence.partitions(evidence.image(), details));
        PartitionView state = evidence.statePartition(group.id());
        List<PartitionView> acknowledged = Evidence.shareStatePartitions(evidence.image(), details);
        List<PartitionView> needed = new ArrayList<>(read);
        Stream.concat(Stream.ofNullable(state), acknowledged.stream()).forEach(needed::add);
        List<Finding> findings = new ArrayList<>(NodeFindings.of(evidence, needed));
        if (state != null) {
            findings.addAll(ofCoordinator(evidence, state));
        }
        findings.addAll(StateTopicFindings.of(evidence, acknowledged));
        findings.addAll(new PartitionFindings(evidence, read).ofReading());
        findings.addAll(present());
        List<Finding> refusals = new ArrayList<>(DeadLetterFindings.ofGroup(evidence, group.id()));
        refusals.addAll(refusals());
        findings.addAll(refusals);
        Set<String> named = findings.stream()
                .filter(Finding::trouble)
                .map(Finding::cause)
                .collect(Collectors.toCollection(HashSet::new));
        setbacks.stream()
                .filter(each -> each.sentence() != null)
                .forEach(each -> named.add(each.event().cause()));
        List<Finding> facts = facts();
        findings.addAll(facts);
        boolean isWell = named.isEmpty()
                && recentSkip().findAny().isEmpty()
                && facts.stream().noneMatch(each -> Cause.isAmong(DOUBTS, each.cause()))
                && refusals.isEmpty()
                && evidence.gaps().isEmpty()
                && details.rebalance() == null
                && progress.isEmpty();
        findings.addAll(recent.findings(named));
        long rebalances = recent.rebalancesInTheLastHour();
        String description =
                "Group " + quoted(group.id()) + " (" + group.type().toLowerCase(Locale.ROOT) + ", on broker "
                        + coordinator + ") " + state() + "."
                        + (rebalances > 1 ? " It rebalanced at least " + rebalances + " times in the last hour." : "");
        String summary =
                description + (isWell && group.members() > 0 ? Reassurance.GROUP + unseen() + Reassurance.UNSEEN : "");
        String impact = Evidence.isShared(details)
                ? Impact.ofShareGroup(evidence, read, state, acknowledged)
                : Impact.ofGroup(evidence, read, state);
        return WhyReport.of(evidence, impact, summary, description, findings, newest(recent));
    }

    /** Where it began, its members and commits, where its lag is, and what its topics hold. */
    private List<Finding> facts() {
        List<Finding> facts = new ArrayList<>(recent.beginnings(Long.MAX_VALUE));
        if (facts.isEmpty() && lag.hasReadAll() && group.committed().stream().anyMatch(each -> each.offset() > 0)) {
            facts.add(
                    Finding.fact(
                            Cause.START_UNKNOWN,
                            "It is not known at which offsets it began. By default, a new group does not get earlier records."));
        }
        evidence.notes().forEach(note -> facts.add(Finding.of(note)));
        boolean isSlow =
                progress.stream().anyMatch(each -> Cause.isAmong(ProgressFindings.OF_SLOW_GROUPS, each.cause()));
        lag.finding(isSlow
                        && !group.type().equalsIgnoreCase("share")
                        && Evidence.partitions(evidence.image(), details).size() > 1)
                .ifPresent(facts::add);
        withoutCommits().ifPresent(facts::add);
        topics().stream()
                .map(topic -> new ContentFindings(evidence, topic))
                .sorted(Comparator.comparing(each -> !each.isNeverWritten()))
                .limit(MAX_TOPICS)
                .forEachOrdered(each -> each.brief(topics()).ifPresent(facts::add));
        return facts;
    }

    /** For a group with members, {@link ProgressFindings} says this. */
    private Optional<Finding> withoutCommits() {
        List<PartitionName> names = Evidence.uncommitted(evidence.image(), details);
        Map<PartitionName, Long> records = new TreeMap<>();
        for (PartitionName name : names) {
            ReplicaState leader = evidence.leaders().get(name);
            if (leader != null && leader.range().countFrom(0) > 0) {
                records.put(name, leader.range().countFrom(0));
            }
        }
        long sum = records.values().stream().mapToLong(Long::longValue).sum();
        return group.members() > 0 || records.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.fact(
                        Cause.NO_COMMITS,
                        "No commit is known in " + Sentences.names(records.keySet()) + ", so its lag leaves out the "
                                + count(sum, "record") + " there."));
    }

    /** A skip or a reset is no trouble, but can be why a consumer gets nothing. */
    private Stream<Finding> recentSkip() {
        return recent.beginnings(RecentEvents.RECENT_MS).stream().filter(each -> !Cause.READING_BEGAN.is(each.cause()));
    }

    private List<String> topics() {
        return Evidence.topics(details);
    }

    /** Without those that the coordinator has a sentence for. */
    private List<Finding> refusals() {
        return RefusalFindings.ofGroup(evidence, group.id(), details.members(), topics()).stream()
                .filter(refusal -> !refusal.cause().equals(details.refusedWith()))
                .toList();
    }

    private String unseen() {
        return group.type().equalsIgnoreCase("share")
                ? " It is not known whether its members accept the records: those that they reject, or that reach the delivery limit, also count as done."
                : "";
    }

    private static List<GroupEventReport> newest(RecentEvents recent) {
        return recent.events().stream().limit(WhyReport.MAX_EVENTS).toList();
    }

    RecentEvents recent() {
        return recent;
    }

    /** Its state and its worst trouble, for an answer in which partitions and transactions have their own sentences. */
    Finding inOneSentence() {
        String state = "Group " + quoted(group.id()) + " " + state() + ".";
        List<Finding> present = present();
        return Stream.of(
                        present.stream().filter(Finding::trouble),
                        present.stream()
                                .filter(each -> setbacks.stream()
                                        .anyMatch(setback ->
                                                setback.event().cause().equals(each.cause()))),
                        recent.findings(Set.of()).stream().filter(each -> Cause.RECORDS_DELETED.is(each.cause())),
                        recentSkip(),
                        progress.stream())
                .flatMap(Function.identity())
                .findFirst()
                .map(each -> new Finding(each.cause(), each.trouble(), each.member(), state + " " + brief(each)))
                .orElseGet(() -> new Finding(Cause.READER, false, null, state));
    }

    private static String brief(Finding finding) {
        return Cause.OPEN_TRANSACTION.is(finding.cause()) ? "It waits for an open transaction." : finding.text();
    }

    /** "is stable with 2 members, and 17 records behind". */
    private String state() {
        String words = group.state().replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
        String state = (words.endsWith(" rebalance") ? "is rebalancing" : "is " + words)
                + (group.members() > 0 ? " with " + count(group.members(), "member") : "");
        if (group.committed().isEmpty()) {
            return state
                    + (group.type().equalsIgnoreCase("share")
                            ? ", and its lag is not known"
                            : ", and no committed offset is known");
        }
        boolean isKnown = lag.isComplete();
        boolean isPartial =
                Evidence.uncommitted(evidence.image(), details).stream().anyMatch(this::mayHaveUnreadRecords);
        String where = isPartial ? " where it has committed" : "";
        if (lag.total() == 0) {
            return state + (isKnown ? ", and has no lag" + where : ", and its lag is not known");
        }
        String behind = count(lag.total(), "record") + " behind";
        if (isKnown && lag.hasReadAll()) {
            return state + ", and " + behind + " (only transaction markers)" + where;
        }
        return state + ", and " + (isKnown && !isPartial ? "" : "at least ") + behind;
    }

    /** For a partition without a commit. Only an empty one that no member reads cannot add to the lag. */
    private boolean mayHaveUnreadRecords(PartitionName name) {
        ReplicaState leader = evidence.leaders().get(name);
        return details.topics().contains(name.topic())
                || leader == null
                || leader.range().countFrom(0) > 0;
    }

    /** What holds now in the group itself. */
    private List<Finding> present() {
        List<Finding> findings = new ArrayList<>();
        addRebalance(findings);
        restarts().ifPresent(findings::add);
        addSetbacks(findings);
        commitAhead().ifPresent(findings::add);
        findings.addAll(progress);
        addMembership(findings);
        return findings;
    }

    /** A job that runs often also comes and goes. But it leaves by itself, and its commits move. */
    private Optional<Finding> restarts() {
        Finding flapping = recent.flapping();
        List<Long> returnsMs = recent.returnsMs();
        boolean goesOn =
                returnsMs.size() >= RecentEvents.FLAP_RETURNS && returnsMs.get(0) <= RecentEvents.FLAP_WINDOW_MS;
        long spanMs = goesOn ? returnsMs.get(RecentEvents.FLAP_RETURNS - 1) : Long.MAX_VALUE;
        String standing = goesOn ? ProgressFindings.standingFor(spanMs, evidence, details) : null;
        if (flapping == null) {
            return Optional.ofNullable(standing)
                    .map(text -> new Finding(
                            Cause.MEMBER_FLAPS,
                            true,
                            null,
                            "Its members leave and come back without getting on. " + text));
        }
        boolean timesOut = recent.spanMs(
                        GroupCause.SESSION_TIMED_OUT, GroupCause.REBALANCE_TIMED_OUT, GroupCause.POLL_INTERVAL_EXCEEDED)
                <= RecentEvents.FLAP_WINDOW_MS;
        return Optional.of(new Finding(
                flapping.cause(),
                standing != null
                        || timesOut
                        || (group.committed().isEmpty()
                                && spanMs <= CRASH_LOOP_MS
                                && progress.stream().anyMatch(each -> Cause.NO_COMMITS.is(each.cause()))),
                flapping.member(),
                flapping.text() + (standing == null ? "" : " " + standing)));
    }

    private void addRebalance(List<Finding> findings) {
        for (GroupEventReport holdUp : details.holdUps()) {
            boolean isBrief = Cause.REBALANCE_HELD_UP.is(holdUp.cause()) && holdUp.durationMs() < SLOW_REBALANCE_MS;
            findings.add(new Finding(holdUp.cause(), !isBrief, holdUp.member(), Sentences.of(holdUp.text()))
                    .with(Merge.byExample(
                            List.of(holdUp.cause(), isBrief),
                            others ->
                                    "The same cause holds for at least " + count(others.size(), "more member") + ".")));
        }
        GroupEventReport running = details.rebalance();
        if (running != null) {
            findings.add(new Finding(
                    running.cause(),
                    running.durationMs() >= SLOW_REBALANCE_MS,
                    running.member(),
                    "It has been rebalancing for " + duration(running.durationMs()) + " because " + running.text()
                            + "."));
        }
    }

    /** One sentence for each cause, however many partitions it concerns. */
    private void addSetbacks(List<Finding> findings) {
        Map<String, List<Setback>> byCause = setbacks.stream()
                .filter(each -> each.sentence() != null)
                .sorted(Comparator.comparing(each -> !each.isTrouble()))
                .collect(Collectors.groupingBy(each -> each.event().cause(), LinkedHashMap::new, Collectors.toList()));
        byCause.forEach((cause, all) -> findings.add(new Finding(
                cause,
                all.get(0).isTrouble(),
                all.get(0).event().member(),
                all.get(0).sentence()
                        + (all.size() == 1 ? "" : " The same holds in " + count(all.size() - 1, "more place") + "."))));
    }

    /** The leaders were asked after the coordinator, so a commit of records that exist is never ahead. */
    private Optional<Finding> commitAhead() {
        for (Committed each : group.committed()) {
            ReplicaState leader = evidence.leaders().get(new PartitionName(each.topic(), each.partition()));
            if (leader != null && each.offset() > leader.logEndOffset()) {
                return Optional.of(new Finding(
                        Cause.COMMIT_AHEAD,
                        true,
                        null,
                        "It has committed offset " + each.offset() + " in " + each.topic() + "-"
                                + each.partition()
                                + ", but the log ends at offset " + leader.logEndOffset()
                                + ". A member that begins there follows its auto.offset.reset, or fails."));
            }
        }
        return Optional.empty();
    }

    private void addMembership(List<Finding> findings) {
        List<String> missing = details.topics().stream()
                .filter(topic -> evidence.image().topic(topic) == null)
                .map(Phrases::quoted)
                .toList();
        long partitions = details.topics().stream()
                .mapToLong(topic -> Evidence.partitions(evidence.image(), topic).size())
                .sum();
        if (details.status() != null) {
            findings.add(new Finding(Cause.STREAMS_NOT_READY, true, null, "Its members are told: " + details.status()));
        } else if (!missing.isEmpty()) {
            findings.add(new Finding(
                    Cause.TOPIC_MISSING,
                    true,
                    null,
                    "It subscribes to " + Phrases.list(missing) + ", which " + (missing.size() == 1 ? "does" : "do")
                            + " not exist."));
        } else if (group.members() == 0) {
            findings.add(withoutMembers());
        } else if (partitions > 0 && group.members() > partitions && hasExclusivePartitions()) {
            findings.add(new Finding(
                    Cause.IDLE_MEMBERS,
                    false,
                    null,
                    "Its topics have only " + count(partitions, "partition") + ", so some members get none."));
        }
    }

    private Finding withoutMembers() {
        if (!ProgressFindings.moves(evidence, details)) {
            String repeated = ProgressFindings.repeated(evidence, details);
            if (repeated != null) {
                return new Finding(
                        Cause.COMMIT_STALLED,
                        true,
                        null,
                        "It has no members, but a client goes on committing the same offset. " + repeated);
            }
            return Finding.fact(
                    Cause.NO_MEMBERS,
                    "It has no members, so nothing reads for it"
                            + (group.type().equalsIgnoreCase("share")
                                    ? "."
                                    : ", unless a client assigns itself partitions."));
        }
        List<PartitionName> stalled = ProgressFindings.leftOut(evidence, details);
        return new Finding(
                Cause.NO_MEMBERS,
                !stalled.isEmpty(),
                null,
                "It has no members, but commits have moved in the last minute."
                        + (stalled.isEmpty()
                                ? ""
                                : " Commits stand still in " + Sentences.names(stalled) + ", although records wait."));
    }

    private boolean hasExclusivePartitions() {
        return group.type().equalsIgnoreCase("classic") || group.type().equalsIgnoreCase("consumer");
    }
}
