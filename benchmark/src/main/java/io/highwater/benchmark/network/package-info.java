/**
 * The section on outages. Each cluster is measured by a process of its own, which {@link
 * io.highwater.benchmark.network.IsolatedRun} starts in new namespaces.
 */
@NullMarked
package io.highwater.benchmark.network;

import org.jspecify.annotations.NullMarked;
