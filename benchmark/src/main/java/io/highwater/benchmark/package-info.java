/**
 * {@code bin/benchmark}: measures Highwater beside Kafka, or beside another build. {@link
 * io.highwater.benchmark.Sections} lists all scenarios. {@code nodes} runs the brokers, {@code load} has the workloads,
 * {@code measure} reads and compares figures, and {@code report} writes them. {@code network} is the section on
 * outages. Uses no code of the broker.
 */
@NullMarked
package io.highwater.benchmark;

import org.jspecify.annotations.NullMarked;
