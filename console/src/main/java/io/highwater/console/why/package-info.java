/**
 * Says what is wrong with a group, a topic or the cluster. {@link io.highwater.console.why.Inquiry} asks all brokers for
 * {@link io.highwater.console.why.Evidence}; pure classes make sentences of it.
 *
 * <p>Thread: the one that computes HTTP answers.
 *
 * <p>{@code RefusalWeight} decides which refusals matter, and {@code SetbackWatch} checks the groups regularly, with
 * the few facts that {@code GroupSurvey} collects.
 */
@NullMarked
package io.highwater.console.why;

import org.jspecify.annotations.NullMarked;
