/**
 * The console of a cluster: the live view, its page, step mode, {@code why}, the search for records, and one answer of
 * what all brokers know. A plug-in of the broker. Start reading at {@link io.highwater.console.ConsoleAssembly}.
 */
@NullMarked
package io.highwater.console;

import org.jspecify.annotations.NullMarked;
