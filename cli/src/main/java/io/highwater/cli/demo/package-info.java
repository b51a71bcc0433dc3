/**
 * {@code highwater demo} and {@code highwater lesson}. The demo's traffic, which {@code grafana/compose.yaml} runs too,
 * is a process of its own with Kafka's Java clients, each on one thread. No broker loads this package.
 */
@NullMarked
package io.highwater.cli.demo;

import org.jspecify.annotations.NullMarked;
