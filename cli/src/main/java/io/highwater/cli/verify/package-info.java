/** Checks stopped log directories, or compares the replicas of a cluster. Runs on the main thread of {@code highwater verify}. */
@NullMarked
package io.highwater.cli.verify;

import org.jspecify.annotations.NullMarked;
