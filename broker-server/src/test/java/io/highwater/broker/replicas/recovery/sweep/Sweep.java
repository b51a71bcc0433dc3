package io.highwater.broker.replicas.recovery.sweep;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.highwater.harness.InMemory;
import io.highwater.storage.dir.FileTree;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.LoggerFactory;

/** Runs cases by their numbers. Seen as a function, it can run in a class loader with changed rules. */
public final class Sweep implements LongFunction<String>, Closeable {
    /** The result of a case that does not apply. */
    static final String SKIPPED = "skipped";

    private static final int HISTORIES_PER_KIND = 6;

    private final Map<List<Object>, History> histories = new HashMap<>();
    private final Logger log = (Logger) LoggerFactory.getLogger("io.highwater");
    private final Level levelBefore = log.getLevel();
    private final Path root;

    /** Works in memory if the system has a file system there: each case flushes about a hundred files. */
    public Sweep() throws IOException {
        root = InMemory.newDirectory();
        log.setLevel(Level.toLevel(System.getProperty("highwater.log.level"), Level.OFF));
    }

    /** Returns what went wrong, with the story of the case; empty if nothing did. */
    @Override
    public String apply(long number) {
        SweepCase point = SweepCase.of(number);
        try {
            return point.makesSense() ? run(point) : SKIPPED;
        } catch (Exception e) {
            throw new IllegalStateException(point.toString(), e);
        }
    }

    private String run(SweepCase point) throws Exception {
        int seed = new SplittableRandom(~point.number()).nextInt(HISTORIES_PER_KIND);
        List<Object> key = List.of(point.kind(), seed);
        if (!histories.containsKey(key)) {
            histories.put(key, History.make(root.resolve("history"), point.kind(), seed));
        }
        History history = histories.get(key);
        SimulatedCluster cluster = history.restore(root.resolve("case"));
        try {
            return new Trial(point, history, cluster).run() ? "" : SKIPPED;
        } catch (AssertionError | Exception e) {
            return point + "\n" + (e instanceof AssertionError ? e.getMessage().strip() : Utils.stackTrace(e)) + "\n"
                    + cluster.story();
        } finally {
            cluster.abandon();
            FileTree.delete(root.resolve("case"));
        }
    }

    @Override
    public void close() throws IOException {
        log.setLevel(levelBefore);
        FileTree.delete(root);
    }
}
