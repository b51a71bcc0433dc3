/**
 * What the commands {@code backup} and {@code restore} do as clients of a running cluster. Main thread.
 *
 * <p>{@code BackupRun} sends each {@code BackupStep} to the brokers.
 */
@NullMarked
package io.highwater.cli.backup;

import org.jspecify.annotations.NullMarked;
