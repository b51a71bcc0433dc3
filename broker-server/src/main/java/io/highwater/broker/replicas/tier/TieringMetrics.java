package io.highwater.broker.replicas.tier;

import io.highwater.broker.metrics.SeriesSource;
import io.highwater.broker.metrics.SeriesWriter;
import io.highwater.tiering.RemoteStatus;
import io.highwater.tiering.Tiering;
import io.highwater.tiering.access.Activity;
import io.highwater.tiering.access.Counters;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The series of tiered storage. Only leaders report sizes and lags, so that sums over all brokers are correct. */
public final class TieringMetrics implements SeriesSource {
    private static final String TOPICS = "kafka_server_brokertopicmetrics_";
    private static final String READERS = "kafka_log_remote_remotestoragethreadpool_remotelogreader";

    private record Family<T>(String name, String help, ToLongFunction<T> of) {}

    private static final List<Family<Counters>> METERS = List.of(
            new Family<>(
                    "remotecopybytes", "Bytes of segments copied to the store", calls -> calls.bytes(Activity.COPY)),
            new Family<>("remotecopyrequests", "Copies of segments", calls -> calls.requests(Activity.COPY)),
            new Family<>("remotecopyerrors", "Copies that failed", calls -> calls.errors(Activity.COPY)),
            new Family<>(
                    "remotefetchbytes", "Bytes of segments read from the store", calls -> calls.bytes(Activity.FETCH)),
            new Family<>("remotefetchrequests", "Reads from the store", calls -> calls.requests(Activity.FETCH)),
            new Family<>("remotefetcherrors", "Reads that failed", calls -> calls.errors(Activity.FETCH)),
            new Family<>(
                    "remotedeleterequests", "Deletions of remote segments", calls -> calls.requests(Activity.DELETE)),
            new Family<>("remotedeleteerrors", "Deletions that failed", calls -> calls.errors(Activity.DELETE)),
            new Family<>(
                    "buildremotelogauxstaterequests",
                    "Reads of the state that a follower continues with",
                    calls -> calls.requests(Activity.REBUILD)),
            new Family<>(
                    "buildremotelogauxstateerrors",
                    "Reads of that state that failed",
                    calls -> calls.errors(Activity.REBUILD)));

    private static final List<Family<RemoteStatus>> GAUGES = List.of(
            new Family<>(
                    "remotecopylagbytes",
                    "Bytes of sealed segments without a copy",
                    log -> log.copyLag().bytes()),
            new Family<>(
                    "remotecopylagsegments",
                    "Sealed segments without a copy",
                    log -> log.copyLag().segments()),
            new Family<>(
                    "remotedeletelagbytes",
                    "Bytes of remote segments that wait for deletion",
                    log -> log.deleteLag().bytes()),
            new Family<>(
                    "remotedeletelagsegments",
                    "Remote segments that wait for deletion",
                    log -> log.deleteLag().segments()),
            new Family<>(
                    "remotelogsizebytes",
                    "Bytes of the logs in the store",
                    log -> log.stored().bytes()),
            new Family<>(
                    "remotelogmetadatacount",
                    "Segments in the metadata, unfinished ones too",
                    RemoteStatus::metadataCount));

    private final Tiering tiering;

    /** Asks at each scrape. */
    public TieringMetrics(Tiering tiering) {
        this.tiering = tiering;
    }

    @Override
    public void writeTo(SeriesWriter out) {
        METERS.forEach(family -> out.meter(TOPICS + family.name, family.help, named -> writeMeter(named, family)));
        List<RemoteStatus> led =
                tiering.status().stream().filter(RemoteStatus::isLeader).toList();
        GAUGES.forEach(family -> writeGauge(out, family, led));
        out.gauge(READERS + "taskqueuesize", "Remote reads that wait for a thread")
                .sample((long) tiering.waitingReads());
        out.percent(
                READERS + "avgidle",
                "Idle share of the threads for remote reads",
                named -> named.sample(tiering.idleReaders()));
        out.gauge("highwater_tiering_cache_bytes", "Bytes in the cache of remote reads")
                .sample(tiering.cachedBytes());
        out.gauge("highwater_tiering_failing_partitions", "Partitions for which the last attempt has failed");
        for (Activity activity : Activity.values()) {
            out.sample(tiering.failing(activity), "activity", activity.name().toLowerCase(Locale.ROOT));
        }
    }

    private void writeMeter(SeriesWriter out, Family<Counters> family) {
        tiering.byTopic().forEach((topic, calls) -> out.sample(family.of.applyAsLong(calls), "topic", topic));
        out.sample(family.of.applyAsLong(tiering.total()));
    }

    private static void writeGauge(SeriesWriter out, Family<RemoteStatus> family, List<RemoteStatus> led) {
        Map<String, Long> byTopic = new TreeMap<>();
        led.forEach(log -> byTopic.merge(log.partition().topic(), family.of.applyAsLong(log), Long::sum));
        out.gauge(TOPICS + family.name, family.help);
        byTopic.forEach((topic, sum) -> out.sample(sum.longValue(), "topic", topic));
        out.sample(led.stream().mapToLong(family.of).sum());
    }
}
