/** The commands {@code apply} and {@code export}, and their file of topics, ACLs and quotas. Main thread. */
@NullMarked
package io.highwater.cli.apply;

import org.jspecify.annotations.NullMarked;
