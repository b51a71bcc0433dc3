/**
 * The start and stop of a broker. Creates all objects and connects them. Begin reading with
 * {@link io.highwater.broker.boot.Broker}.
 *
 * <p>Runs on the main thread. Only the commands use this package.
 */
@NullMarked
package io.highwater.broker.boot;

import org.jspecify.annotations.NullMarked;
