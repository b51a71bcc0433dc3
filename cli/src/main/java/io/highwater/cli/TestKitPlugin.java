package io.highwater.cli;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs the test kit as a process. Found by {@link java.util.ServiceLoader}, and only by {@code highwater testkit}. */
public interface TestKitPlugin {
    /**
     * What the command line asks for.
     *
     * @param firstPort of broker 1; 0 for free ones
     * @param httpPort 0 for a free one
     * @param advertised empty for the addresses on which the brokers listen
     * @param topics with their numbers of partitions; 0 for the default
     * @param apply the file that prepares the cluster; null for none
     */
    record Wanted(
            int brokers,
            String host,
            int firstPort,
            int httpPort,
            List<String> advertised,
            Map<String, Integer> topics,
            Map<String, String> settings,
            @Nullable Path apply) {}

    /** Returns when the brokers and HTTP serve, and prints their addresses. Closing the result deletes all data. */
    AutoCloseable start(Wanted wanted, PrintStream out);
}
