package io.highwater.console.why;

import static io.highwater.text.Phrases.duration;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.coordination.history.GroupCause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the events of one group say. Pure.
 *
 * @param events the newest first
 */
record RecentEvents(List<GroupEventReport> events, long nowWallMs) {
    /** A member flaps if it comes back so often within {@link #FLAP_WINDOW_MS}. */
    static final int FLAP_RETURNS = 3;

    static final long FLAP_WINDOW_MS = 600_000;

    /** Of older events only the newest gets a sentence, if nothing else does. */
    static final long RECENT_MS = 3_600_000;

    private static final int MAX_SENTENCES = 4;

    private static final Set<Cause> DEPARTURES =
            Set.of(Cause.MEMBER_LEFT, Cause.SESSION_TIMED_OUT, Cause.REBALANCE_TIMED_OUT, Cause.POLL_INTERVAL_EXCEEDED);

    private static final List<Cause> BEGINNINGS =
            List.of(Cause.OFFSETS_EXPIRED, Cause.OFFSETS_SET, Cause.RECORDS_SKIPPED, Cause.READING_BEGAN);

    /** Orders the events of all brokers. Of two in the same millisecond, the later one in the list is the newer. */
    static RecentEvents of(List<GroupEventReport> events, long nowWallMs) {
        List<GroupEventReport> ordered = new ArrayList<>();
        events.stream()
                .distinct()
                .sorted(Comparator.comparingLong(GroupEventReport::wallMs))
                .forEachOrdered(event -> ordered.add(0, event));
        return new RecentEvents(ordered, nowWallMs);
    }

    /** The newest event of each cause, except for the causes that have a finding already. */
    List<Finding> findings(Set<String> namedCauses) {
        Set<String> named = new HashSet<>(namedCauses);
        List<Finding> findings = new ArrayList<>();
        BEGINNINGS.forEach(cause -> named.add(cause.name()));
        for (GroupEventReport event : events) {
            long ageMs = nowWallMs - event.wallMs();
            if (findings.size() == MAX_SENTENCES || (ageMs > RECENT_MS && !findings.isEmpty())) {
                break;
            }
            if (named.add(event.cause())) {
                findings.add(finding(event));
            }
        }
        return findings;
    }

    /** When the group last lost its offsets, was last reset, last skipped records, and last began without a loss, up to that age. */
    List<Finding> beginnings(long maxAgeMs) {
        return BEGINNINGS.stream()
                .flatMap(cause -> events.stream()
                        .filter(event -> cause.is(event.cause()) && nowWallMs - event.wallMs() <= maxAgeMs)
                        .limit(1))
                .map(this::finding)
                .toList();
    }

    /** How long ago each join was that came after some member had left; the newest first. */
    List<Long> returnsMs() {
        List<Long> ages = new ArrayList<>();
        GroupEventReport join = null;
        for (GroupEventReport event : events) {
            if (Cause.MEMBER_JOINED.is(event.cause())) {
                join = event;
            } else if (join != null && Cause.isAmong(DEPARTURES, event.cause())) {
                ages.add(nowWallMs - join.wallMs());
                join = null;
            }
        }
        return ages;
    }

    private Finding finding(GroupEventReport event) {
        String rebalance = event.rebalance() ? "it rebalanced for " + duration(event.durationMs()) + " because " : "";
        return new Finding(
                event.cause(),
                false,
                event.member(),
                duration(nowWallMs - event.wallMs()) + " ago, " + rebalance + event.text() + ".");
    }

    /** The time in which the last {@link #FLAP_RETURNS} events with these causes lie, up to now; or the largest number. */
    long spanMs(GroupCause... causes) {
        List<String> names = Stream.of(causes).map(GroupCause::name).toList();
        return events.stream()
                .filter(event -> names.contains(event.cause()))
                .skip(FLAP_RETURNS - 1)
                .mapToLong(event -> nowWallMs - event.wallMs())
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    long rebalancesInTheLastHour() {
        return events.stream()
                .filter(event -> event.rebalance() && nowWallMs - event.wallMs() <= RECENT_MS)
                .count();
    }

    /**
     * A member gets a new id with each start, so a joining member counts as the return of one that left with the same
     * client id and host. Returns add up only along such a chain, so a rolling restart is no flapping. It is
     * only a fact, because a job that runs often looks the same.
     */
    @Nullable
    Finding flapping() {
        Map<GroupMember, Integer> gone = new HashMap<>();
        Map<GroupMember, Integer> returns = new HashMap<>();
        for (int i = events.size() - 1; i >= 0; i--) {
            GroupEventReport event = events.get(i);
            GroupMember member = event.member();
            if (member == null || nowWallMs - event.wallMs() > FLAP_WINDOW_MS) {
                continue;
            }
            GroupMember client = new GroupMember("", member.clientId(), member.host());
            boolean mayBeReturn =
                    Cause.MEMBER_JOINED.is(event.cause()) || Cause.POLL_INTERVAL_EXCEEDED.is(event.cause());
            Integer before = mayBeReturn ? gone.remove(client) : null;
            if (before != null) {
                returns.put(member, before + 1);
            } else if (Cause.isAmong(DEPARTURES, event.cause())) {
                // A member may have had no id yet when it joined.
                gone.merge(client, returns.getOrDefault(member, returns.getOrDefault(client, 0)), Math::max);
            }
        }
        return returns.entrySet().stream()
                .filter(each -> each.getValue() >= FLAP_RETURNS)
                .max(Map.Entry.comparingByValue())
                .map(each -> new Finding(
                        Cause.MEMBER_FLAPS,
                        false,
                        each.getKey(),
                        Sentences.of(Sentences.member(each.getKey()) + " flaps: it has gone and come back "
                                + each.getValue() + " times in the last " + duration(FLAP_WINDOW_MS))))
                .orElse(null);
    }
}
