/**
 * Client telemetry (KIP-714): which metrics a client is asked for, when it may push them, and where they go. Any thread;
 * the package's own threads exist only while clients push.
 */
@NullMarked
package io.highwater.broker.api.telemetry.store;

import org.jspecify.annotations.NullMarked;
