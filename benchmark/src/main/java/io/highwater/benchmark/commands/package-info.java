/** The commands for records and topics, each beside the tools that would do its job otherwise. */
@NullMarked
package io.highwater.benchmark.commands;

import org.jspecify.annotations.NullMarked;
