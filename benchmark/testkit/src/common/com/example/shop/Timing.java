package com.example.shop;

import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs a test class, whose tests print their figures. */
final class Timing {
    /** Of the current run; 0 for the first. */
    private static volatile long startMs;

    private Timing() {}

    /** Arguments: the name of the class, and how often to run it. */
    public static void main(String[] words) {
        for (int run = 0; run < Integer.parseInt(words[1]); run++) {
            SummaryGeneratingListener results = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectClass("com.example.shop." + words[0]))
                                    .build(),
                            results);
            if (results.getSummary().getTotalFailureCount() > 0) {
                results.getSummary().printFailuresTo(new PrintWriter(System.out, true));
                System.exit(1);
            }
            startMs = nowMs();
        }
        System.exit(0);
    }

    /** Since the start of the JVM. */
    static long nowMs() {
        return ManagementFactory.getRuntimeMXBean().getUptime();
    }

    static void print(String figure, double value) {
        System.out.println("\nFIGURE\t" + figure + "\t" + value);
    }

    static void printServing() {
        if (startMs == 0) {
            print("serves in a new JVM, s", nowMs() / 1000.0);
        }
    }

    static void printFirstRecord() {
        print(startMs == 0 ? "first record in a new JVM, s" : "of a later cluster, s", (nowMs() - startMs) / 1000.0);
    }
}
