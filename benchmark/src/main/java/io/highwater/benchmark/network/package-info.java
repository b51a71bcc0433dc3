/**
 * The sections on distance and on faults of the network. {@link io.highwater.benchmark.network.NetworkFault} lists those. Each cluster is
 * measured by a process of its own, {@link io.highwater.benchmark.network.TrialsMain} or {@link
 * io.highwater.benchmark.network.DistanceMain}, which {@link
 * io.highwater.benchmark.network.IsolatedRun} starts in new namespaces.
 */
@NullMarked
package io.highwater.benchmark.network;

import org.jspecify.annotations.NullMarked;
