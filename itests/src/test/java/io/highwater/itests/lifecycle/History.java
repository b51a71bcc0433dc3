package io.highwater.itests.lifecycle;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Steps that a new cluster goes through, one after the other.
 *
 * @param settings of all brokers
 */
record History(int brokers, Map<String, String> settings, List<Step> steps) {
    /** Partitions of each state topic. */
    static final int STATE_PARTITIONS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(History.class);

    /** Short intervals, so that steps need not wait for periodic tasks. */
    private static final Map<String, String> QUICK = Map.of(
            "auto.create.topics.enable",
            "false",
            "offsets.topic.num.partitions",
            Integer.toString(STATE_PARTITIONS),
            "transaction.state.log.num.partitions",
            Integer.toString(STATE_PARTITIONS),
            "log.initial.task.delay.ms",
            "50",
            "highwater.log.max.open.segments",
            "4", // at most eight files
            "log.index.size.max.bytes",
            "65536",
            "log.retention.check.interval.ms",
            "50",
            "highwater.scrub.interval.ms",
            "1000",
            "min.insync.replicas",
            "2");

    /** Settings for a single broker. */
    private static final Map<String, String> ALONE = Map.of(
            "broker.session.timeout.ms",
            "500",
            "broker.heartbeat.interval.ms",
            "100",
            "highwater.scrub.interval.ms",
            "200", // it is restarted every second or two
            "min.insync.replicas",
            "1");

    /** @param step index of the step that failed, or the number of steps if the comparison at the end did */
    record Failure(int step, Throwable cause) {}

    /** Runs all steps. Returns null if the model matched in the end and after each restart. */
    @Nullable
    Failure run() {
        return run(new Coverage());
    }

    @Nullable
    Failure run(Coverage coverage) {
        coverage.onNewHistory();
        int index = 0;
        try {
            Path directory = Files.createTempDirectory("highwater-lifecycle-");
            try (TestedCluster tested = new TestedCluster(directory, brokers, allSettings(), coverage);
                    LoggedFailures logged = new LoggedFailures()) {
                for (Step step : steps) {
                    LOG.info("step {}: {}", index, step);
                    coverage.onStep(step);
                    logged.watch(step, tested);
                    tested.onTimePassed();
                    index++;
                }
                logged.watch(TestedCluster::checkEachReplica, tested);
            } finally {
                Disks.delete(directory);
            }
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (Exception | AssertionError e) {
            return new Failure(index, e);
        }
    }

    History with(List<Step> others) {
        return new History(brokers, settings, others);
    }

    private Map<String, String> allSettings() {
        Map<String, String> all = new HashMap<>(QUICK);
        all.putAll(ShareGroup.SETTINGS);
        if (brokers == 1) {
            all.putAll(ALONE);
        }
        all.putAll(settings);
        return all;
    }

    @Override
    public String toString() {
        return brokers + " brokers with " + settings + "\n"
                + steps.stream().map(step -> "  " + step).collect(Collectors.joining("\n"));
    }
}
