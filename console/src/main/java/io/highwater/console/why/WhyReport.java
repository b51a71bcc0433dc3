package io.highwater.console.why;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.Note;
import io.highwater.broker.inspection.Sight;
import io.highwater.console.view.Coverage;
import io.highwater.text.Phrases;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The answer about a group, a topic or the cluster. Its sentences are one line each, without control characters.
 *
 * @param summary what state it is in, after the impact
 * @param findings what holds now, then what happened lately
 * @param gaps what this answer may lack, and why
 * @param events the newest first, at most {@link #MAX_EVENTS}
 * @param advertised the addresses for the command to try
 * @param severity {@link #CRITICAL}, "warning" if only clients, groups or restores of topics have trouble, {@link #UNKNOWN} or {@link #OK}
 * @param description the summary without its verdict, for those who know more than the brokers
 * @param brief the findings and gaps for people; null if they are the same
 * @param impact the sentence that says what clients cannot do; null if there is none
 */
public record WhyReport(
        String summary,
        List<Finding> findings,
        List<String> gaps,
        List<GroupEventReport> events,
        @Nullable Advertised advertised,
        String severity,
        String description,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Brief brief,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String impact,
        Coverage coverage) {
    /** More events are not listed. */
    public static final int MAX_EVENTS = 100;

    /** Controllers, brokers or partitions have trouble. */
    public static final String CRITICAL = "critical";

    /** No finding is trouble, but the answer has a gap. */
    public static final String UNKNOWN = "unknown";

    /** No finding is trouble, and all was checked. */
    public static final String OK = "ok";

    public WhyReport {
        brief = new Brief(findings, gaps).equals(brief) ? null : brief;
        severity = severity.equals(OK) && !coverage.complete() ? UNKNOWN : severity;
    }

    /** With a summary that has no verdict, and without addresses. Nothing is merged. */
    public WhyReport(String summary, List<Finding> findings, List<String> gaps, List<GroupEventReport> events) {
        this(summary, findings, gaps, events, null, severityOf(findings), summary, null, null, Coverage.of(0, gaps));
    }

    /** @param impact counts only if a finding is critical, and so names its cause */
    static WhyReport of(
            Evidence evidence,
            @Nullable String impact,
            String summary,
            String description,
            List<Finding> findings,
            List<GroupEventReport> events) {
        String severity = severityOf(findings);
        String first = severity.equals(CRITICAL) ? impact : null;
        return new WhyReport(
                first == null ? summary : first + " " + summary,
                findings,
                evidence.gaps(),
                events,
                null,
                severity,
                description,
                Brief.of(evidence, findings),
                first,
                Coverage.of(0, evidence.gaps()));
    }

    static String severityOf(List<Finding> findings) {
        List<Finding> troubles = findings.stream().filter(Finding::trouble).toList();
        if (troubles.stream()
                .anyMatch(each -> each.cluster
                        || Cause.named(each.cause).filter(Cause::isOutage).isPresent())) {
            return CRITICAL;
        }
        return troubles.isEmpty() ? OK : "warning";
    }

    /** What people get to see. */
    public Brief shown() {
        return brief == null ? new Brief(findings, gaps) : brief;
    }

    /** With one more finding, in the place of those with these causes. */
    public WhyReport explainedBy(Finding first, Set<Cause> effects) {
        return changed(all -> Stream.concat(Stream.of(first), all.filter(each -> !Cause.isAmong(effects, each.cause))));
    }

    /** With the severity and the nodes' findings of an answer that lacks nothing. Of hidden trouble, it names only the cause. */
    WhyReport judgedAs(WhyReport whole) {
        Set<String> named = findings.stream()
                .filter(Finding::trouble)
                .map(Finding::cause)
                .collect(Collectors.toCollection(HashSet::new));
        List<Finding> hidden = whole.findings.stream()
                .filter(each -> each.trouble && !each.cluster && named.add(each.cause))
                .map(each -> new Finding(
                        each.cause,
                        true,
                        null,
                        "There is trouble of the kind " + each.cause
                                + " in a topic, group or transaction that this user may not describe."))
                .toList();
        BinaryOperator<List<Finding>> joined = (all, seen) -> Stream.of(
                        Sight.only(all, Finding::cluster), hidden, Sight.only(seen, each -> !each.cluster))
                .flatMap(List::stream)
                .toList();
        boolean holds = severity.equals(whole.severity) && hidden.isEmpty();
        return new WhyReport(
                (holds || impact != null ? summary : description) + " This user may not see all of it.",
                joined.apply(whole.findings, findings),
                gaps,
                events,
                advertised,
                whole.severity,
                description,
                new Brief(
                        joined.apply(whole.shown().findings(), shown().findings()),
                        whole.shown().gaps()),
                impact,
                coverage);
    }

    /** If the severity changes, the verdict no longer holds. */
    private WhyReport changed(UnaryOperator<Stream<Finding>> change) {
        List<Finding> rest = change.apply(findings.stream()).toList();
        String now = severityOf(rest);
        Brief merged = new Brief(change.apply(shown().findings().stream()).toList(), shown().gaps());
        boolean holds = now.equals(severityOf(findings));
        return new WhyReport(
                holds ? summary : description,
                rest,
                gaps,
                events,
                advertised,
                now,
                description,
                merged,
                holds ? impact : null,
                coverage);
    }

    /** The brief form still stands for all findings. */
    WhyReport without(Set<Finding> unlisted) {
        List<Finding> rest =
                findings.stream().filter(each -> !unlisted.contains(each)).toList();
        return new WhyReport(summary, rest, gaps, events, advertised, severity, description, shown(), impact, coverage);
    }

    WhyReport with(Advertised addresses, Coverage covered) {
        return new WhyReport(summary, findings, gaps, events, addresses, severity, description, brief, impact, covered);
    }

    /**
     * One reason.
     *
     * @param cause the name of a {@link Cause} or of one of Kafka's errors, or what another release has sent
     * @param trouble whether it keeps records from being read or written now, or a node is down
     * @param member the one behind it; null if there is none
     * @param cluster whether it is about controllers or brokers. Those come first, and can explain the others
     * @param brokers the brokers whose state it describes, ascending; otherwise none
     * @param merge null if it stays by itself in the {@link Brief}
     */
    public record Finding(
            String cause,
            boolean trouble,
            @Nullable GroupMember member,
            String text,
            boolean cluster,
            List<Integer> brokers,
            @JsonIgnore @Nullable Merge merge) {
        /** About partitions or a group, with a cause that a node has sent. */
        Finding(String cause, boolean trouble, @Nullable GroupMember member, String text) {
            this(cause, trouble, member, text, false, List.of(), null);
        }

        /** About partitions or a group. */
        Finding(Cause cause, boolean trouble, @Nullable GroupMember member, String text) {
            this(cause.name(), trouble, member, text);
        }

        /** About controllers or brokers. */
        public static Finding ofNodes(Cause cause, boolean trouble, List<Integer> brokers, String text) {
            return new Finding(cause.name(), trouble, null, text, true, brokers, null);
        }

        static Finding of(Note note) {
            return new Finding(note.cause(), false, null, Phrases.printable(note.text()));
        }

        static Finding fact(Cause cause, String text) {
            return new Finding(cause, false, null, text);
        }

        Finding about(List<Integer> ids) {
            return new Finding(cause, trouble, member, text, cluster, ids, merge);
        }

        Finding with(Merge how) {
            return new Finding(cause, trouble, member, text, cluster, brokers, how);
        }
    }
}
