package io.highwater.console.why;

import static io.highwater.console.why.Sentences.count;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.CommitProgress;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.LogRange;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.journal.PartitionReaders;
import io.highwater.broker.observe.status.CommitMarks;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.PartitionView;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says whether a group moves: where its commits stand still and what the member there does, and how a group that is
 * behind fares. Pure.
 */
final class ProgressFindings {
    /** A commit stands still once records have waited behind it for so long. */
    static final long STALLED_MS = 25_000;

    /** Fetches must have been watched for so long before their absence means something. */
    static final long SILENT_MS = 10_000;

    /** A group is behind if it has not committed what was there so long ago. */
    static final long BEHIND_MS = 20_000;

    /** A member that reads on may commit rarely, as Kafka Streams and Flink do. */
    static final long RARE_COMMIT_MS = 300_000;

    /** The causes for a group that is behind, and is not known to stand still. */
    static final Set<Cause> OF_SLOW_GROUPS =
            Set.of(Cause.FALLING_BEHIND, Cause.STAYS_BEHIND, Cause.CATCHING_UP, Cause.PROGRESS_UNKNOWN);

    /** With a commit every 5 s, rates over this window differ by this share although the lag is steady. */
    private static final double RATE_NOISE = 0.18;

    private static final double RATE_WINDOW_MS = 30_000;

    private static final int MIN_REPEATS = 2;

    private final Evidence evidence;
    private final GroupDetails details;
    private final boolean isShared;
    private final long settledMs;
    private final Map<PartitionName, GroupMember> owners = new HashMap<>();
    private final List<Place> places = new ArrayList<>();

    /** One partition now. The offset is the committed one, or -1. */
    private record Place(
            PartitionName name,
            long offset,
            ReplicaState leader,
            @Nullable CommitProgress progress) {
        long end() {
            return Evidence.readableEnd(leader, offset);
        }

        /** Only the part that an open transaction does not hold back. */
        long lag() {
            return new LogRange(leader.logStartOffset(), end()).countFrom(offset);
        }

        /** A smaller lag may be only markers of transactions, and without a commit the group may begin at the end. */
        boolean isBehind() {
            return offset >= 0 && lag() > CommitMarks.MARKERS;
        }

        /** The first check that found this commit with records behind it, if that is long ago. */
        CommitProgress.@Nullable Mark stalledSince() {
            CommitProgress.Mark waiting = progress == null ? null : progress.waiting();
            return waiting != null && waiting.offset() == offset && waiting.ageMs() >= STALLED_MS && lag() > 0
                    ? waiting
                    : null;
        }

        CommitProgress.@Nullable Mark earlier() {
            CommitProgress.Mark earlier = progress == null ? null : progress.earlier();
            return earlier != null && earlier.offset() >= 0 && earlier.offset() <= offset && earlier.ageMs() > 0
                    ? earlier
                    : null;
        }

        /** From the earlier check until now. */
        CommitProgress.@Nullable Pace lately() {
            CommitProgress.Mark earlier = earlier();
            return earlier == null ? null : new CommitProgress.Pace(earlier, new CommitProgress.Mark(0, offset, end()));
        }

        CommitProgress.@Nullable Pace steadily() {
            CommitProgress.Pace pace = progress == null ? null : progress.pace();
            return pace != null && pace.to().offset() < offset ? pace : null;
        }

        boolean moves() {
            CommitProgress.Mark earlier = earlier();
            return earlier != null && earlier.offset() < offset && stalledSince() == null;
        }
    }

    private ProgressFindings(Evidence evidence, GroupDetails details) {
        this.evidence = evidence;
        this.details = details;
        this.settledMs = evidence.settledMs(details);
        this.isShared = Evidence.isShared(details);
        details.group().assigned().forEach(each -> each.partitions().forEach(name -> owners.put(name, each.member())));
        Map<PartitionName, CommitProgress> progress = new HashMap<>();
        details.progress().forEach(each -> progress.put(each.partition(), each));
        Evidence.offsets(evidence.image(), details).forEach((name, offset) -> {
            ReplicaState leader = evidence.leaders().get(name);
            if (leader != null && !waitsForOthers(name, offset, leader)) {
                places.add(new Place(name, offset, leader, progress.get(name)));
            }
        });
    }

    /**
     * Nothing during a rebalance. Without members, only commits that go on show that a job runs: it may have ended, or an
     * operator may have moved its offsets.
     */
    static List<Finding> of(Evidence evidence, GroupDetails details) {
        if (details.rebalance() != null) {
            return List.of();
        }
        ProgressFindings group = new ProgressFindings(evidence, details);
        return details.group().members() > 0
                ? group.all()
                : group.ratesOfJob().stream().toList();
    }

    /** A commit that has stood during the job's last two commits in that topic counts too. */
    private Optional<Finding> ratesOfJob() {
        Map<String, Long> pacedMs = new HashMap<>();
        for (Place place : places) {
            CommitProgress.Pace pace = place.steadily();
            if (pace != null) {
                pacedMs.merge(place.name.topic(), pace.to().ageMs(), Math::min);
            }
        }
        return rates(
                place -> stalledMs(place) > pacedMs.getOrDefault(place.name.topic(), Long.MAX_VALUE)
                        ? place.lately()
                        : place.steadily(),
                place -> place.steadily() != null,
                CommitMarks.PERIOD_MS);
    }

    /**
     * The partitions of a share group with a member that is at work, in this partition or in another of its own. It may be
     * at work in a topic that the details leave out.
     */
    static Set<PartitionName> attended(Evidence evidence, GroupDetails details) {
        return new ProgressFindings(evidence, details).attended();
    }

    private Set<PartitionName> attended() {
        Set<PartitionName> busy = new HashSet<>();
        places.stream().filter(Place::moves).forEach(place -> busy.add(place.name));
        evidence.unfinished(details.group().id()).stream()
                .filter(each -> each.idleMs() == 0)
                .forEach(each -> busy.add(each.partition()));
        Set<String> covered = new HashSet<>(details.topics());
        details.group().committed().forEach(each -> covered.add(each.topic()));
        return details.group().assigned().stream()
                .filter(each -> each.partitions().stream()
                        .anyMatch(name -> busy.contains(name) || !covered.contains(name.topic())))
                .flatMap(each -> each.partitions().stream())
                .collect(Collectors.toSet());
    }

    /** Whether a commit has moved lately. */
    static boolean moves(Evidence evidence, GroupDetails details) {
        return new ProgressFindings(evidence, details).places.stream().anyMatch(Place::moves);
    }

    /** Where records wait behind a commit, although a client has since committed in other partitions of their topic. */
    static List<PartitionName> leftOut(Evidence evidence, GroupDetails details) {
        List<Place> places = new ProgressFindings(evidence, details).places;
        Map<String, Long> movedWithinMs = new HashMap<>();
        places.stream()
                .filter(Place::moves)
                .forEach(place -> movedWithinMs.merge(
                        place.name.topic(),
                        Objects.requireNonNull(place.earlier()).ageMs(),
                        Math::min));
        // A job that is still catching up may take its partitions in turn.
        places.stream()
                .filter(place -> place.moves()
                        && Objects.requireNonNull(place.earlier()).highWatermark() - place.offset > CommitMarks.MARKERS)
                .forEach(place -> movedWithinMs.remove(place.name.topic()));
        long settledMs = evidence.settledMs(details);
        return places.stream()
                .filter(place -> Math.min(settledMs, stalledMs(place))
                        >= movedWithinMs.getOrDefault(place.name.topic(), Long.MAX_VALUE))
                .map(Place::name)
                .toList();
    }

    /** A sentence about a commit that a client has gone on repeating while records waited; null if there is none. */
    static @Nullable String repeated(Evidence evidence, GroupDetails details) {
        return new ProgressFindings(evidence, details)
                .places.stream()
                        .filter(place -> place.progress != null
                                && place.progress.repeatedAgoMs() != null
                                && stalledMs(place) - place.progress.repeatedAgoMs() >= STALLED_MS)
                        .findFirst()
                        .map(place -> standing(place, Objects.requireNonNull(place.stalledSince())))
                        .orElse(null);
    }

    /** A sentence about a commit behind which records have waited for so long; null if there is none. */
    static @Nullable String standingFor(long ms, Evidence evidence, GroupDetails details) {
        List<Place> places = new ProgressFindings(evidence, details).places;
        List<Place> standing =
                places.stream().filter(place -> stalledMs(place) >= ms).toList();
        // It may have left a topic for good, and an empty group does not say which ones it reads.
        boolean standsInAll = topicsOf(standing).equals(topicsOf(places));
        return standing.stream()
                .filter(place -> standsInAll || details.topics().contains(place.name.topic()))
                .findFirst()
                .map(place -> standing(place, Objects.requireNonNull(place.stalledSince())))
                .orElse(null);
    }

    private static Set<String> topicsOf(List<Place> places) {
        return places.stream().map(place -> place.name.topic()).collect(Collectors.toSet());
    }

    private static long stalledMs(Place place) {
        return isStalledBehindRecords(place)
                ? Objects.requireNonNull(place.stalledSince()).ageMs()
                : -1;
    }

    /** The partitions whose consumers should be watched. */
    static Stream<PartitionName> suspects(GroupDetails details) {
        if (details.group().members() <= 0 || Evidence.isShared(details)) {
            return Stream.of();
        }
        Map<PartitionName, Long> committed = new HashMap<>();
        details.group()
                .committed()
                .forEach(each -> committed.put(new PartitionName(each.topic(), each.partition()), each.offset()));
        return details.progress().stream()
                .filter(each -> each.waiting() != null
                        && each.waiting().offset() == committed.getOrDefault(each.partition(), -1L))
                .map(CommitProgress::partition);
    }

    /** An open transaction and an unfinished record have sentences of their own. */
    private boolean waitsForOthers(PartitionName name, long offset, ReplicaState leader) {
        boolean atTransaction = evidence.longTransaction(name) != null
                && Math.max(offset, leader.logStartOffset()) >= leader.lastStableOffset() - CommitMarks.MARKERS
                && offset <= leader.lastStableOffset();
        return atTransaction
                || evidence.unfinished(details.group().id()).stream()
                        .anyMatch(each -> each.partition().equals(name));
    }

    private List<Finding> all() {
        boolean knowsOwners =
                details.group().assigned().size() == details.group().members();
        List<Place> orphans = places.stream()
                .filter(place -> knowsOwners && !owners.containsKey(place.name) && !place.moves())
                .toList();
        places.removeAll(new HashSet<>(orphans));
        List<Finding> findings = stalls();
        rates(Place::lately, Place::moves, 0).ifPresent(findings::add);
        if (knowsOwners && owners.isEmpty()) {
            findings.add(new Finding(
                    Cause.NOT_ASSIGNED,
                    false,
                    null,
                    "No member is assigned any partition, so none reads records for it."));
        } else {
            Map<PartitionName, Long> lags =
                    GroupLag.of(evidence, details.group()).withoutMarkers();
            orphans.stream()
                    .filter(place -> lags.getOrDefault(place.name, place.lag()) > 0)
                    .collect(Collectors.groupingBy(
                            this::whyUnassigned, TreeMap::new, Collectors.mapping(Place::name, Collectors.toList())))
                    .forEach((sentence, names) -> findings.add(new Finding(
                            Cause.NOT_ASSIGNED, false, null, sentence.replace("%s", Sentences.names(names)))));
        }
        note(
                findings,
                Cause.PROGRESS_UNKNOWN,
                places,
                place -> place.isBehind() && !place.moves() && !isStalledBehindRecords(place),
                "It is too early to say whether its commits move in %s. Ask again in half a minute.");
        note(
                findings,
                Cause.NO_COMMITS,
                places,
                place -> place.offset < 0 && place.lag() > 0,
                "No commit is known in %s, so it is not known how far the group has read there.");
        note(
                findings,
                Cause.OPEN_TRANSACTION,
                places,
                place -> place.offset < 0 && evidence.longTransaction(place.name) != null,
                "A transaction is open in %s. If the group uses read_committed, it gets no later records there.");
        return findings;
    }

    /** With %s for the partitions. */
    private String whyUnassigned(Place place) {
        String topic = place.name.topic();
        if (!details.members().isEmpty() && !details.topics().contains(topic)) {
            return "It has lag in %s, but no member subscribes to that topic any more. kafka-consumer-groups.sh --delete-offsets removes those commits.";
        }
        return "Records wait in %s, which no member is assigned"
                + (owners.keySet().stream().anyMatch(each -> each.topic().equals(topic))
                        ? ". Classic consumers notice a new partition only when they next refresh their metadata."
                        : ", although a member subscribes to that topic.");
    }

    /** @param sentence with %s for the partitions */
    private static void note(
            List<Finding> findings, Cause cause, List<Place> all, Predicate<Place> concerns, String sentence) {
        List<PartitionName> names =
                all.stream().filter(concerns).map(Place::name).toList();
        if (!names.isEmpty()) {
            findings.add(new Finding(cause, false, null, sentence.replace("%s", Sentences.names(names))));
        }
    }

    private static boolean isStalledBehindRecords(Place place) {
        CommitProgress.Mark since = place.stalledSince();
        return since != null && since.offset() >= 0 && since.highWatermark() - since.offset() > CommitMarks.MARKERS;
    }

    /** One sentence for each cause, about the partition with the largest lag. */
    private List<Finding> stalls() {
        Set<PartitionName> attended = isShared ? attended() : Set.of();
        Map<String, List<Finding>> byCause = new LinkedHashMap<>();
        for (Place place : places.stream()
                .sorted(Comparator.comparingLong(Place::lag).reversed())
                .toList()) {
            CommitProgress.Mark since = place.stalledSince();
            Finding found = since == null ? null : stall(place, since, attended.contains(place.name));
            if (found != null) {
                byCause.computeIfAbsent(found.cause() + found.trouble(), key -> new ArrayList<>())
                        .add(found);
            }
        }
        List<Finding> findings = new ArrayList<>();
        for (List<Finding> alike : byCause.values()) {
            Finding first = alike.get(0);
            String more = alike.size() == 1
                    ? ""
                    : " Commits stand still in this way in " + count(alike.size() - 1, "more partition") + ".";
            findings.add(new Finding(first.cause(), first.trouble(), first.member(), first.text() + more));
        }
        return findings;
    }

    private @Nullable Finding stall(Place place, CommitProgress.Mark since, boolean isAttended) {
        GroupMember owner = isShared ? null : owners.get(place.name);
        String standing = standing(place, since);
        long waitedMs = Math.min(since.ageMs(), settledMs);
        boolean lasts = waitedMs >= (isAttended ? RARE_COMMIT_MS : STALLED_MS);
        if (owner == null) {
            return isStalledBehindRecords(place) ? new Finding(Cause.COMMIT_STALLED, lasts, null, standing) : null;
        }
        String who = Sentences.member(owner);
        Collection<PartitionReaders> watches =
                evidence.readers().getOrDefault(place.name, Map.of()).values();
        // Only by client id, because a leader may see another address of the member than its coordinator does.
        List<PartitionReaders.Reader> readers = watches.stream()
                .flatMap(watch -> watch.readers().stream())
                .filter(reader -> reader.clientId().equals(owner.clientId()))
                .sorted(Comparator.comparingLong(PartitionReaders.Reader::silentMs))
                .toList();
        for (PartitionReaders.Reader reader : readers) {
            if (reader.repeats() >= MIN_REPEATS
                    && reader.repeatedOffset() >= place.offset
                    && reader.host().equals(owner.host())) {
                return new Finding(
                        Cause.MEMBER_REPEATS,
                        true,
                        owner,
                        Sentences.of(who + " fetches offset " + reader.repeatedOffset() + " of " + place.name
                                        + " again and again, as after a record that it cannot process")
                                + " " + standing);
            }
        }
        if (watches.stream().anyMatch(watch -> watch.waiting().contains(owner.clientId()))) {
            return new Finding(
                    Cause.COMMIT_STALLED,
                    waitedMs >= RARE_COMMIT_MS,
                    owner,
                    standing + " The partition belongs to " + who
                            + ", which waits for fetch.min.bytes in long fetches.");
        }
        long silentMs = silentMs(place, watches, readers);
        if (lasts && silentMs >= SILENT_MS) {
            return new Finding(
                    Cause.MEMBER_NOT_FETCHING,
                    true,
                    owner,
                    Sentences.of(who + " has not fetched " + place.name + " for at least " + Phrases.duration(silentMs))
                            + whyNoFetch(place)
                            + standing);
        }
        if (!isStalledBehindRecords(place)) {
            return null;
        }
        // What follows the last commit of a quiet log may be only markers and aborted records.
        boolean hasGrown = place.end() > since.highWatermark();
        boolean readsOn = !readers.isEmpty() && readers.stream().allMatch(reader -> reader.offset() > place.offset);
        return new Finding(
                Cause.COMMIT_STALLED,
                readsOn ? hasGrown && waitedMs >= RARE_COMMIT_MS : lasts,
                owner,
                standing + " The partition belongs to " + who
                        + (readsOn
                                ? ", and a client of that name has fetched on to offset "
                                        + readers.get(0).offset()
                                        + ". It may commit rarely, or no longer poll: librdkafka fetches in the background."
                                : "."));
    }

    private String whyNoFetch(Place place) {
        PartitionView partition = evidence.image().partition(place.name.topic(), place.name.partition());
        List<Integer> stale = evidence.nodes().withoutController().stream()
                .filter(id -> partition != null && partition.assignedTo(id))
                .toList();
        return stale.isEmpty()
                ? " It is still in the group. "
                : " It may still ask " + Sentences.brokers(stale) + ", where no news of the controller arrives. ";
    }

    /** For how long no replica has had a fetch of this client; 0 if one of them cannot say. */
    private long silentMs(Place place, Collection<PartitionReaders> watches, List<PartitionReaders.Reader> readers) {
        Set<Integer> answered =
                evidence.readers().getOrDefault(place.name, Map.of()).keySet();
        if (!answered.containsAll(place.leader.inSyncReplicas())
                || !watches.stream().allMatch(PartitionReaders::complete)) {
            return 0;
        }
        return LongStream.concat(
                        watches.stream().mapToLong(PartitionReaders::watchedMs),
                        readers.stream().mapToLong(PartitionReaders.Reader::silentMs))
                .min()
                .orElse(0);
    }

    private static String standing(Place place, CommitProgress.Mark since) {
        long grown = place.end() - since.highWatermark();
        return (place.offset < 0
                        ? "The group has committed nothing in " + place.name
                        : "The commit in " + place.name + " has stood at offset " + place.offset)
                + " for at least " + Phrases.duration(since.ageMs())
                + (grown > 0
                        ? ", while the log grew by " + count(grown, "record") + "."
                        : ", and the log ends at offset " + place.leader.highWatermark() + ".");
    }

    /**
     * Only for a group that moves. Partitions that stand still count in its rates, and in its lag.
     *
     * @param blurMs how much later than a commit its mark may be
     */
    private Optional<Finding> rates(
            Function<Place, CommitProgress.@Nullable Pace> measure, Predicate<Place> moves, long blurMs) {
        double blurPerSecond = 0;
        long lagAtCommit = 0;
        double committedPerSecond = 0;
        double writtenPerSecond = 0;
        long windowMs = 0;
        long lag = 0;
        for (Place place : places) {
            CommitProgress.Pace pace = measure.apply(place);
            long lagHere = place.offset >= 0 ? place.lag() : 0;
            lag += lagHere;
            lagAtCommit += pace == null
                    ? lagHere
                    : Math.min(
                            lagHere,
                            Math.max(0, pace.to().highWatermark() - pace.to().offset()));
            if (pace != null) {
                CommitProgress.Mark earlier = pace.from();
                double seconds = (earlier.ageMs() - pace.to().ageMs()) / 1000.0;
                committedPerSecond += (pace.to().offset() - earlier.offset()) / seconds;
                double written = Math.max(0, pace.to().highWatermark() - earlier.highWatermark()) / seconds;
                writtenPerSecond += written;
                blurPerSecond += moves.test(place) ? written * blurMs / 1000 / seconds : 0;
                // A job's pace may begin minutes ago, which is too early to tell whether it is behind.
                long due = Math.min(
                        pace.to().highWatermark(),
                        Objects.requireNonNullElse(place.earlier(), earlier).highWatermark());
                if (moves.test(place) && earlier.ageMs() >= BEHIND_MS && due - place.offset > CommitMarks.MARKERS) {
                    windowMs = Math.max(windowMs, earlier.ageMs());
                }
            }
        }
        if (windowMs == 0) {
            return Optional.empty();
        }
        String rates = "In the last " + Phrases.duration(windowMs) + " it committed " + rate(committedPerSecond)
                + " records a second, while " + rate(writtenPerSecond) + " were written. At these rates it ";
        double gainPerSecond = committedPerSecond - writtenPerSecond;
        double noisePerSecond = RATE_NOISE * writtenPerSecond * Math.max(1, RATE_WINDOW_MS / windowMs);
        if (Math.abs(gainPerSecond) < Math.max(noisePerSecond, blurPerSecond)) {
            long behindMs = (long) (lagAtCommit * 1000 / writtenPerSecond);
            return Optional.of(new Finding(
                    Cause.STAYS_BEHIND,
                    Math.min(behindMs, settledMs) >= RARE_COMMIT_MS,
                    null,
                    rates + "stays about " + Phrases.duration(behindMs) + " behind."));
        }
        return Optional.of(
                gainPerSecond > 0
                        ? new Finding(
                                Cause.CATCHING_UP,
                                false,
                                null,
                                rates + "catches up in about " + Phrases.duration((long) (lag * 1000 / gainPerSecond))
                                        + ".")
                        : new Finding(Cause.FALLING_BEHIND, settledMs >= windowMs, null, rates + "never catches up."));
    }

    private static String rate(double perSecond) {
        return String.format(
                Locale.ROOT, perSecond >= 10 || perSecond == 0 ? "%,.0f" : perSecond >= 1 ? "%.1f" : "%.2f", perSecond);
    }
}
