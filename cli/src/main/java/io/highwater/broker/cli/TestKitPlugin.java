package io.highwater.broker.cli;

import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** Runs the test kit as a process. Found by {@link java.util.ServiceLoader}, and only by {@code highwater testkit}. */
public interface TestKitPlugin {
    /**
     * What the command line asks for.
     *
     * @param firstPort of broker 1; 0 for free ones
     * @param httpPort 0 for a free one
     * @param advertised empty for the addresses on which the brokers listen
     * @param topics with their numbers of partitions; 0 for the default
     */
    record Wanted(
            int brokers,
            String host,
            int firstPort,
            int httpPort,
            List<String> advertised,
            Map<String, Integer> topics,
            Map<String, String> settings) {}

    /** Returns when the brokers and HTTP serve, and prints their addresses. Closing the result deletes all data. */
    AutoCloseable start(Wanted wanted, PrintStream out);
}
