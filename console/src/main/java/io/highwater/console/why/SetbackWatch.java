package io.highwater.console.why;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.CoordinatedGroup.Committed;
import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.observe.status.CommitMarks;
import io.highwater.broker.observe.status.CoordinatedGroups;
import io.highwater.broker.observe.status.GroupTurns;
import io.highwater.console.why.Evidence.Coordinated;
import io.highwater.console.why.Setbacks.Setback;
import io.highwater.controlplane.ClusterImage;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.history.GroupCause;
import io.highwater.coordination.history.GroupEvent;
import io.highwater.coordination.history.MemberName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes an event of what holds a group of this coordinator back, so that it is known after it has passed. Each setback
 * is reported once, and each cause once for a group in one check. It also notes where the groups stand. One thread.
 */
public final class SetbackWatch {
    /** More setbacks are not remembered, and get no event. */
    private static final int MAX_KNOWN = 20_000;

    private static final Logger LOG = LoggerFactory.getLogger(SetbackWatch.class);

    private final Inquiry inquiry;
    private final GroupSurvey survey;
    private final GroupCoordination groups;
    private final CommitMarks marks;
    private Set<Key> known = Set.of();
    private boolean isLooking;

    private record Key(String group, String setback) {}

    /** Looks at nothing yet. */
    public SetbackWatch(Inquiry inquiry, GroupCoordination groups, CommitMarks marks) {
        this.marks = marks;
        this.inquiry = inquiry;
        this.survey = new GroupSurvey(
                inquiry.self().nodeId(),
                inquiry.self()::answer,
                inquiry.peers(),
                inquiry.wallClockMs(),
                inquiry.merging(),
                inquiry.self().clock());
        this.groups = groups;
    }

    /** On the thread on which the inquiry merges. Does nothing on a broker that has never coordinated a group. */
    public void look() {
        if (isLooking || !groups.isInUse()) {
            return;
        }
        isLooking = true;
        var unused = survey.check(inquiry.image().get())
                .thenAcceptAsync(this::onResult, inquiry.merging())
                .whenCompleteAsync(
                        (done, failure) -> {
                            isLooking = false;
                            if (failure != null) {
                                LOG.warn("The check for stalled groups failed", failure);
                            }
                        },
                        inquiry.merging());
    }

    private void onResult(GroupSurvey.Result result) {
        Evidence evidence = result.evidence();
        Map<String, List<Setback>> setbacks = new LinkedHashMap<>();
        evidence.groups()
                .forEach(group ->
                        setbacks.put(group.id(), Setbacks.of(evidence, group.details(), result.offsets()::get)));
        news(setbacks, result.isComplete() && evidence.groupCount() == setbacks.size())
                .forEach(groups.history().events()::add);
        List<CommitMarks.Seen> seen = new ArrayList<>();
        List<Coordinated> activeFirst = new ArrayList<>(evidence.groups());
        activeFirst.sort(Comparator.comparing(group -> group.details().group().members() <= 0));
        for (Coordinated group : activeFirst) {
            Evidence.offsets(evidence.image(), group.details()).forEach((name, offset) -> {
                PartitionBounds leader = result.offsets().get(name);
                if (leader != null
                        && (group.details().group().members() > 0 || seen.size() < CoordinatedGroups.MOST_OFFSETS)) {
                    seen.add(new CommitMarks.Seen(
                            group.id(), name, offset, leader.logStartOffset(), leader.readableEnd(offset)));
                }
            });
        }
        marks.onChecked(seen);
        Map<String, Long> joins = evidence.facts().values().stream()
                .flatMap(known -> known.events().stream())
                .filter(each -> Cause.MEMBER_JOINED.is(each.cause())
                        && evidence.wallMs() - each.wallMs() <= RecentEvents.FLAP_WINDOW_MS)
                .collect(Collectors.groupingBy(GroupEventReport::group, Collectors.counting()));
        for (Coordinated group : activeFirst) {
            boolean flaps = joins.getOrDefault(group.id(), 0L) >= RecentEvents.FLAP_RETURNS
                    && RecentEvents.of(evidence.events(group.id()), evidence.wallMs())
                                    .returnsMs()
                                    .size()
                            >= RecentEvents.FLAP_RETURNS;
            marks.turns()
                    .onChecked(
                            group.id(),
                            judged(result, group.details(), setbacks.getOrDefault(group.id(), List.of()), flaps));
        }
        LagTotals lags = LagTotals.of(evidence, result.offsets());
        inquiry.self().history().addLags(lags.byGroup(), lags.isCut());
    }

    /** A group is suspect if a diagnosis could find trouble in it. */
    private static GroupTurns.Result judged(
            GroupSurvey.Result result, GroupDetails details, List<Setback> setbacks, boolean flaps) {
        ClusterImage image = result.evidence().image();
        boolean isSuspect = flaps
                || details.group().offsetsUnknown()
                || details.rebalance() != null
                || details.status() != null
                || !details.holdUps().isEmpty()
                || setbacks.stream().anyMatch(Setback::isTrouble)
                || details.topics().stream().anyMatch(topic -> image.topic(topic) == null)
                || ProgressFindings.suspects(details).findAny().isPresent()
                || details.progress().stream().anyMatch(each -> each.repeatedAgoMs() != null);
        long lag = 0;
        for (Committed each : details.group().committed()) {
            PartitionBounds leader = result.offsets().get(new PartitionName(each.topic(), each.partition()));
            isSuspect |= leader == null
                    ? image.partition(each.topic(), each.partition()) != null
                    : each.offset() > leader.highWatermark();
            lag += leader == null ? 0 : leader.range().lagOf(each);
        }
        return new GroupTurns.Result(isSuspect, details.group().members() != 0, lag, Evidence.topics(details));
    }

    /** @param isComplete whether these are all groups, and each broker has answered */
    private List<GroupEvent> news(Map<String, List<Setback>> byGroup, boolean isComplete) {
        Set<Key> seen = new HashSet<>();
        List<GroupEvent> news = new ArrayList<>();
        for (Map.Entry<String, List<Setback>> group : byGroup.entrySet()) {
            Set<String> causes = new HashSet<>();
            for (Setback each : group.getValue()) {
                Key key = new Key(group.getKey(), each.key());
                if (seen.size() < MAX_KNOWN
                        && seen.add(key)
                        && !known.contains(key)
                        && causes.add(each.event().cause())) {
                    news.add(event(each.event()));
                }
            }
        }
        // What a silent broker has not confirmed may still hold.
        if (!isComplete && seen.size() + known.size() <= MAX_KNOWN) {
            seen.addAll(known);
        }
        known = seen;
        return news;
    }

    private static GroupEvent event(GroupEventReport report) {
        GroupMember member = report.member();
        return new GroupEvent(
                report.wallMs(),
                report.group(),
                false,
                GroupCause.valueOf(report.cause()),
                member == null ? null : new MemberName(member.memberId(), member.clientId(), member.host()),
                report.durationMs(),
                report.text());
    }
}
