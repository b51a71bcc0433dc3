/**
 * Compares this build with what each release offered and stored. {@link ReleaseRecorder} has saved that under
 * {@code resources/released}, with the same code that reads this build, so the tests need no older Highwater.
 */
@NullMarked
package io.highwater.itests.released;

import org.jspecify.annotations.NullMarked;
