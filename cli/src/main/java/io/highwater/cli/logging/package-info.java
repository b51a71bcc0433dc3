/** Sets Logback up for the commands, their nodes and the test kit. */
@NullMarked
package io.highwater.cli.logging;

import org.jspecify.annotations.NullMarked;
