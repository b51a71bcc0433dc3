/** What the commands {@code backup} and {@code restore} do as clients of a running cluster. Main thread. */
@NullMarked
package io.highwater.broker.cli.backup;

import org.jspecify.annotations.NullMarked;
