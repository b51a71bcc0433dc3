/**
 * Says why a group rebalances or stands still. {@link io.highwater.broker.why.Inquiry} asks all brokers for
 * {@link io.highwater.broker.why.Evidence}; pure classes make sentences of it.
 *
 * <p>Thread: the one that computes HTTP answers.
 */
@NullMarked
package io.highwater.broker.why;

import org.jspecify.annotations.NullMarked;
