package io.highwater.cli.copy;

import io.highwater.cli.backup.BackupConsole;
import io.highwater.cli.transfer.BatchReader;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.cli.transfer.RawRecord;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;

/** One run of {@code highwater redrive}. */
public final class Redrive {
    private final ClusterAccess cluster;
    private final RedriveRequest request;
    private final BackupConsole console;
    private final RedriveReport report = new RedriveReport();

    /** Reads nothing yet. */
    public Redrive(ClusterAccess cluster, RedriveRequest request) {
        this.cluster = cluster;
        this.request = request;
        this.console = cluster.retries().console();
    }

    /** Returns the exit code. */
    public int run(boolean isDryRun) throws IOException, InterruptedException {
        try (Leaders leaders = new Leaders(cluster, CopyRun.CLIENT_ID)) {
            leaders.checkRights("read", request.topic(), AclOperation.READ);
            TopicDescription topic = cluster.existing(request.topic());
            Optional<String> refusal = PositionTopic.refusal(leaders);
            if (refusal.isPresent() && !request.isAgain()) {
                throw new IOException(
                        refusal.get()
                                + ", which says what earlier runs have sent. --again sends the originals of all chosen letters anyway");
            }
            refusal.ifPresent(
                    cause -> console.note("A later run will send these records again, because " + cause + "."));
            BatchReader reader = new BatchReader(leaders);
            SentOriginals sent = new SentOriginals(leaders, topic, refusal.isEmpty());
            DeadLetterScan scan = new DeadLetterScan(cluster, request, sent, report);
            NavigableMap<Place, DeadLetter> letters = scan.read(reader, topic);
            RedriveSteps steps = new RedriveSteps(leaders, sent, report, request.isForced(), isDryRun);
            removeUnreadable(letters, scan, steps);
            ScatteredRecords records = new ScatteredRecords(reader);
            for (SentOriginals.Interrupted step : sent.interrupted()) {
                NavigableMap<Place, DeadLetter> own = new TreeMap<>();
                Set<Place> originals = Set.copyOf(step.originals());
                List.copyOf(letters.keySet()).stream()
                        .filter(each -> originals.contains(each.withoutName()))
                        .forEach(each -> own.put(each, letters.remove(each)));
                steps.repeat(step);
                send(own, records, steps);
            }
            steps.repeat(null);
            send(letters, records, steps);
            steps.confirm();
            if (request.wantsAll() && !isDryRun) {
                sent.forgetUnused();
            }
        }
        List<String> lines = report.lines(isDryRun);
        console.result(lines, lines);
        return report.shortfalls.exitCode();
    }

    private void removeUnreadable(NavigableMap<Place, DeadLetter> letters, DeadLetterScan scan, RedriveSteps steps)
            throws IOException, InterruptedException {
        Map<TopicIdPartition, LogBounds> bounds = new HashMap<>();
        for (String name :
                letters.keySet().stream().map(Place::topic).distinct().toList()) {
            TopicDescription topic = scan.find(name).orElse(null);
            List<TopicIdPartition> wanted = topic == null
                    ? List.of()
                    : ClusterAccess.partitionsOf(topic).stream()
                            .filter(each -> hasLetter(letters, each))
                            .toList();
            if (!wanted.isEmpty()) {
                steps.prepare(name);
                cluster.bounds(wanted).forEach(log -> bounds.put(log.partition(), log));
            }
        }
        for (Place original : List.copyOf(letters.keySet())) {
            LogBounds log = bounds.get(original.partition());
            if (log == null || original.offset() >= log.stable()) {
                letters.remove(original);
                Unsent reason = scan.find(original.topic()).isEmpty() ? Unsent.TOPIC_DELETED : Unsent.REPLACED;
                report.onUnsent(
                        original, log != null && original.offset() < log.highWatermark() ? Unsent.UNDECIDED : reason);
            }
        }
    }

    private static boolean hasLetter(NavigableMap<Place, DeadLetter> letters, TopicIdPartition partition) {
        return !letters.subMap(new Place(partition, 0), new Place(partition, Long.MAX_VALUE))
                .isEmpty();
    }

    private void send(NavigableMap<Place, DeadLetter> letters, ScatteredRecords records, RedriveSteps steps)
            throws IOException, InterruptedException {
        NavigableMap<Place, Place> originalsOfCopies = new TreeMap<>();
        steps.expect(letters.navigableKeySet());
        records.read(letters.navigableKeySet(), new ScatteredRecords.Visitor() {
            @Override
            public void onFound(Place original, RawRecord record) throws IOException, InterruptedException {
                Unsent doubt = Objects.requireNonNull(letters.get(original)).doubt(record);
                if (doubt == null || (doubt == Unsent.NEWER_THAN_LETTER && request.isForced())) {
                    steps.add(original, record);
                } else {
                    report.onUnsent(original, doubt);
                }
                console.progress("Reading " + original.partition().topicPartition() + "; " + report.sent + " of "
                        + letters.size() + " records are done");
            }

            @Override
            public void onMissing(Place original, Unsent reason) {
                DeadLetter letter = Objects.requireNonNull(letters.get(original));
                // The copy of any other record is outdated, or was never committed.
                boolean hasCopy = letter.checksum() != DeadLetter.NO_COPY && reason == Unsent.EXPIRED;
                if (hasCopy && request.usesCopies()) {
                    originalsOfCopies.put(letter.place(), original);
                } else {
                    report.unusedCopies += hasCopy ? 1 : 0;
                    report.onUnsent(original, reason);
                }
            }
        });
        steps.flush();
        long sentOriginals = report.sent;
        long nowMs = Clock.SYSTEM.wallMs();
        steps.expectCopies();
        records.read(originalsOfCopies.navigableKeySet(), new ScatteredRecords.Visitor() {
            @Override
            public void onFound(Place place, RawRecord letter) throws IOException, InterruptedException {
                steps.add(Objects.requireNonNull(originalsOfCopies.get(place)), DeadLetter.copyIn(letter, nowMs));
            }

            @Override
            public void onMissing(Place place, Unsent reason) {
                report.onUnsent(Objects.requireNonNull(originalsOfCopies.get(place)), reason);
            }
        });
        steps.flush();
        report.sentCopies += report.sent - sentOriginals;
    }
}
