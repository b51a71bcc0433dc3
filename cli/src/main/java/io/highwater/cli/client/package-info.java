/** How every command reaches a running cluster, from its options and a client's file. Runs on the command's thread. */
@NullMarked
package io.highwater.cli.client;

import org.jspecify.annotations.NullMarked;
