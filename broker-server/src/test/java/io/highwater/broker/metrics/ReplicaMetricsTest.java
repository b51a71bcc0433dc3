package io.highwater.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.ReplicaState.LogSize;
import io.highwater.broker.inspection.Sight;
import io.highwater.replication.FollowerView;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ReplicaMetricsTest {
    private final Metrics metrics = new Metrics(1, TestMetrics.USUAL);

    @Test
    void aLeaderWithAllInSyncHasNothingToComplainOf() {
        show(led(3, 0, 3, 2));

        assertThat(TestMetrics.scrape(metrics))
                .contains("kafka_cluster_partition_underreplicated{topic=\"orders\",partition=\"0\"} 0\n")
                .contains("kafka_cluster_partition_atminisr{topic=\"orders\",partition=\"0\"} 0\n")
                .contains("kafka_cluster_partition_underminisr{topic=\"orders\",partition=\"0\"} 0\n")
                .contains("kafka_server_replicamanager_leadercount 1\n")
                .contains("kafka_server_replicamanager_underreplicatedpartitions 0\n");
    }

    @Test
    void atTheMinimumOneFailureMoreRefusesWrites() {
        show(led(3, 0, 2, 2));

        assertThat(TestMetrics.scrape(metrics))
                .contains("kafka_cluster_partition_underreplicated{topic=\"orders\",partition=\"0\"} 1\n")
                .contains("kafka_cluster_partition_atminisr{topic=\"orders\",partition=\"0\"} 1\n")
                .contains("kafka_cluster_partition_underminisr{topic=\"orders\",partition=\"0\"} 0\n")
                .contains("kafka_server_replicamanager_atminisrpartitioncount 1\n");
    }

    @Test
    void belowTheMinimumItIsNotAtIt() {
        show(led(3, 0, 1, 2));

        assertThat(TestMetrics.scrape(metrics))
                .contains("kafka_cluster_partition_atminisr{topic=\"orders\",partition=\"0\"} 0\n")
                .contains("kafka_cluster_partition_underminisr{topic=\"orders\",partition=\"0\"} 1\n")
                .contains("kafka_server_replicamanager_underminisrpartitioncount 1\n");
    }

    @Test
    void aReplicaThatIsOnlyBeingAddedIsNotMissing() {
        show(led(4, 1, 3, 2));

        assertThat(TestMetrics.scrape(metrics))
                .contains("kafka_cluster_partition_underreplicated{topic=\"orders\",partition=\"0\"} 0\n")
                .contains("kafka_server_replicamanager_reassigningpartitions 1\n");
    }

    @Test
    void aFollowerComplainsOfNothing() {
        show(new ReplicaState("orders", 0, 2, 4, 0, 95, 90, 100, 7, new LogSize(1_000, 40, 2, 1), null));

        assertThat(TestMetrics.scrape(metrics))
                .contains("kafka_cluster_partition_underreplicated{topic=\"orders\",partition=\"0\"} 0\n")
                .contains("kafka_cluster_partition_atminisr{topic=\"orders\",partition=\"0\"} 0\n")
                .contains("kafka_log_log_retentionsizein_percent{topic=\"orders\",partition=\"0\"} 40\n")
                .contains("kafka_cluster_partition_replicascount{topic=\"orders\",partition=\"0\"} 0\n")
                .contains(
                        "kafka_server_fetcherlagmetrics_consumerlag{clientId=\"ReplicaFetcherThread-0-2\",topic=\"orders\",partition=\"0\"}"
                                + " 7\n")
                .contains("kafka_server_replicafetchermanager_maxlag{clientId=\"Replica\"} 7\n")
                .contains("kafka_server_replicamanager_partitioncount 1\n")
                .contains("kafka_server_replicamanager_leadercount 0\n")
                .doesNotContain("highwater_partition_min_isr{");
    }

    @Test
    void theLeaderReportsTheMinimumOfItsIsr() {
        show(led(3, 0, 3, 2));

        assertThat(TestMetrics.scrape(metrics))
                .contains("highwater_partition_min_isr{topic=\"orders\",partition=\"0\"} 2\n");
    }

    @Test
    void whereALogStandsIsThere() {
        show(led(3, 0, 3, 2));

        assertThat(TestMetrics.scrape(metrics))
                .contains("kafka_log_log_size{topic=\"orders\",partition=\"0\"} 1000\n")
                .contains("kafka_log_log_numlogsegments{topic=\"orders\",partition=\"0\"} 2\n")
                .contains("kafka_log_log_logstartoffset{topic=\"orders\",partition=\"0\"} 0\n")
                .contains("kafka_log_log_logendoffset{topic=\"orders\",partition=\"0\"} 100\n")
                .contains("kafka_log_log_highwatermark{topic=\"orders\",partition=\"0\"} 95\n")
                .contains("kafka_cluster_partition_laststableoffsetlag{topic=\"orders\",partition=\"0\"} 5\n")
                .contains("highwater_follower_lag_records{topic=\"orders\",partition=\"0\",follower=\"2\"} 5\n")
                .contains("highwater_follower_lag_seconds{topic=\"orders\",partition=\"0\",follower=\"2\"} 0.012\n")
                .contains("highwater_follower_max_lag_seconds{follower=\"2\"} 0.012\n")
                .contains("highwater_follower_never_caught_up{follower=\"2\"} 0\n");
    }

    @Test
    void changesThatTheLeaderRequestedAreCounted() {
        metrics.replicas().shrunk();
        metrics.replicas().shrunk();
        metrics.replicas().expanded();
        metrics.replicas().updateFailed();

        assertThat(TestMetrics.scrape(metrics))
                .contains("kafka_server_replicamanager_isrshrinks_total 2\n")
                .contains("kafka_server_replicamanager_isrexpands_total 1\n")
                .contains("kafka_server_replicamanager_failedisrupdates_total 1\n");
    }

    @Test
    void commitsAreInTheBucketsUpToTheirLatency() {
        metrics.replicas().committed(0);
        metrics.replicas().committed(TimeUnit.MILLISECONDS.toNanos(3));
        metrics.replicas().committed(TimeUnit.SECONDS.toNanos(60));

        assertThat(TestMetrics.scrape(metrics))
                .contains("highwater_commit_latency_seconds_bucket{le=\"0.0001\"} 1\n")
                .contains("highwater_commit_latency_seconds_bucket{le=\"0.002\"} 1\n")
                .contains("highwater_commit_latency_seconds_bucket{le=\"0.005\"} 2\n")
                .contains("highwater_commit_latency_seconds_bucket{le=\"30\"} 2\n")
                .contains("highwater_commit_latency_seconds_bucket{le=\"+Inf\"} 3\n")
                .contains("highwater_commit_latency_seconds_sum 60.003\n")
                .contains("highwater_commit_latency_seconds_count 3\n");
    }

    /** Every third of them led, with two followers: more than a dozen series each. */
    @Test
    void aScrapeOfFortyThousandReplicasAllocatesLessThanTwentyMegabytes() {
        metrics.scrape(new Counting(), Sight.whole()); // loads classes
        metrics.replicas().watch(ReplicaMetricsTest::fortyThousand, () -> 0);
        Counting sink = new Counting();
        long allocatedBefore = allocatedBytes();

        metrics.scrape(sink, Sight.whole());

        assertThat(allocatedBytes() - allocatedBefore).isLessThan(20_000_000);
        assertThat(sink.lines).isGreaterThan(40_000 * 6);
    }

    @Test
    @Tag("measure")
    void fortyThousandReplicasCostLessThanASecondAndTwentyMegabytes() {
        metrics.replicas().watch(ReplicaMetricsTest::fortyThousand, () -> 0);
        Counting sink = new Counting();
        long ms = Long.MAX_VALUE;
        long garbage = Long.MAX_VALUE;
        long plainMs = Long.MAX_VALUE;

        // The best of several, because the others also have the costs of the compiler and of a busy machine.
        for (int scrape = 0; scrape < 6; scrape++) {
            sink.lines = 0;
            sink.bytes = 0;
            long allocatedBefore = allocatedBytes();
            long startNanos = threads().getCurrentThreadCpuTime();
            metrics.scrape(sink, Sight.whole());
            ms = Math.min(ms, TimeUnit.NANOSECONDS.toMillis(threads().getCurrentThreadCpuTime() - startNanos));
            garbage = Math.min(garbage, allocatedBytes() - allocatedBefore);
            plainMs = Math.min(plainMs, plainTextMs());
        }

        System.out.printf(
                "%,d lines, %,d bytes of text in %d ms, %,d bytes allocated; %d ms for plain text%n",
                sink.lines, sink.bytes, ms, garbage, plainMs);
        assertThat(sink.lines).isGreaterThan(40_000 * 6);
        assertThat(ms).isLessThan(Math.max(1_000, 20 * plainMs));
        assertThat(garbage).isLessThan(20_000_000);
    }

    /** What as many lines cost without metrics: a machine that is slow for a while is slow at both. */
    private static long plainTextMs() {
        long startNanos = threads().getCurrentThreadCpuTime();
        StringBuilder text = new StringBuilder();
        for (int line = 0; line < 640_000; line++) {
            text.setLength(0);
            text.append("a_series_with_a_usual_name{topic=\"a-topic-with-a-name-of-the-usual-length\",partition=\"")
                    .append(line)
                    .append("\"} ")
                    .append(123_456_789L)
                    .append('\n');
        }
        return TimeUnit.NANOSECONDS.toMillis(threads().getCurrentThreadCpuTime() - startNanos);
    }

    private static final class Counting implements SeriesWriter.Sink {
        private long lines;
        private long bytes;

        @Override
        public void take(byte[] text, int length) {
            bytes += length;
            for (int i = 0; i < length; i++) {
                if (text[i] == '\n') {
                    lines++;
                }
            }
        }
    }

    private static com.sun.management.ThreadMXBean threads() {
        return (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    }

    private static long allocatedBytes() {
        return threads().getCurrentThreadAllocatedBytes();
    }

    private static List<ReplicaState> fortyThousand() {
        List<ReplicaState> samples = new ArrayList<>();
        for (int topic = 0; topic < 400; topic++) {
            String name = ("a-topic-with-a-name-of-the-usual-length-" + topic).intern();
            for (int partition = 0; partition < 100; partition++) {
                boolean leads = partition % 3 == 0;
                samples.add(new ReplicaState(
                        name,
                        partition,
                        2,
                        7,
                        1_000_000,
                        123_456_789,
                        123_456_789,
                        123_456_800,
                        leads ? -1 : 0,
                        new LogSize(1L << 33, 0, 9, 3),
                        leads
                                ? leader(List.of(
                                        new FollowerView(2, 0, 123_456_795, 12, 1),
                                        new FollowerView(3, 0, 123_456_800, 0, 1)))
                                : null));
            }
        }
        return samples;
    }

    private static LeaderState leader(List<FollowerView> followers) {
        return new LeaderState(5, List.of(1, 2, 3), 2, followers, true, 0, false, null, null, List.of());
    }

    private void show(ReplicaState sample) {
        metrics.replicas().watch(() -> List.of(sample), () -> 0);
    }

    private static ReplicaState led(int replicas, int adding, int inSync, int minInSync) {
        List<FollowerView> followers = IntStream.range(2, replicas + 1)
                .mapToObj(id -> new FollowerView(id, 0, 95, 12, 1))
                .toList();
        LeaderState leader = new LeaderState(
                5,
                IntStream.rangeClosed(1, inSync).boxed().toList(),
                minInSync,
                followers,
                true,
                adding,
                adding > 0,
                null,
                null,
                List.of());
        return new ReplicaState("orders", 0, 1, 4, 0, 95, 90, 100, -1, new LogSize(1_000, 40, 2, 1), leader);
    }
}
