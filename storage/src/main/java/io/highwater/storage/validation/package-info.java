/** Checks a batch before it is appended, and compresses it again if the topic has another codec. Runs on any thread, before the partition's lock is taken. Its result goes to {@code log}, which does not use this package. */
@NullMarked
package io.highwater.storage.validation;

import org.jspecify.annotations.NullMarked;
