/**
 * The sections on distance, on faults of the network and on outages. Each cluster is measured by a process of its own,
 * such as {@link io.highwater.benchmark.network.TrialsMain}, which {@link io.highwater.benchmark.network.IsolatedRun}
 * starts in new namespaces.
 */
@NullMarked
package io.highwater.benchmark.network;

import org.jspecify.annotations.NullMarked;
