/** The checks of {@code highwater doctor} that a start does not make. */
@NullMarked
package io.highwater.cli.doctor;

import org.jspecify.annotations.NullMarked;
