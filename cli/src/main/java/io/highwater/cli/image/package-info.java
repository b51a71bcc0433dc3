/** Turns the variables and files of a container into the settings of a node. It begins at {@code ImageSettings}. */
@NullMarked
package io.highwater.cli.image;

import org.jspecify.annotations.NullMarked;
