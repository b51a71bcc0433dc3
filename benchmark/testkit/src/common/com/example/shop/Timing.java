package com.example.shop;

import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs the test class with the given name, whose tests print their figures. */
final class Timing {
    private Timing() {}

    public static void main(String[] name) {
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass("com.example.shop." + name[0]))
                                .build(),
                        results);
        results.getSummary().printFailuresTo(new PrintWriter(System.out, true));
        System.exit(results.getSummary().getTotalFailureCount() == 0 ? 0 : 1);
    }

    /** Since the start of the JVM. */
    static long nowMs() {
        return ManagementFactory.getRuntimeMXBean().getUptime();
    }

    static void print(String figure, double value) {
        System.out.println("\nFIGURE\t" + figure + "\t" + value);
    }

    static void printFirstRecord() {
        print("first record, s", nowMs() / 1000.0);
    }
}
