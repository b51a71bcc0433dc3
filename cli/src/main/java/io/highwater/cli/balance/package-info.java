/** The commands {@code drain}, {@code balance} and {@code can-stop}, as clients of a running cluster. Main thread. */
@NullMarked
package io.highwater.cli.balance;

import org.jspecify.annotations.NullMarked;
