/** The topic {@code __remote_log_metadata}, in Kafka's format: which segments the store has. */
@NullMarked
package io.highwater.tiering.metadata;

import org.jspecify.annotations.NullMarked;
