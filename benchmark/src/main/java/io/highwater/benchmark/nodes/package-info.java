/** The brokers as processes, with their files and clients. Used by the main thread, and by the shutdown hook. */
@NullMarked
package io.highwater.benchmark.nodes;

import org.jspecify.annotations.NullMarked;
