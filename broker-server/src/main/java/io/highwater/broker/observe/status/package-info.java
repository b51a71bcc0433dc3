/**
 * What this broker answers when it is asked about itself, and what it asks the others: the lag of groups, for metrics,
 * needs the leaders. Without Vert.x and without a thread of its own; nothing is computed unless somebody asks.
 *
 * <p>Neighbours: answers with the records of {@code inspection}; {@code http} carries requests and responses;
 * {@code boot} builds it.
 */
@NullMarked
package io.highwater.broker.observe.status;

import org.jspecify.annotations.NullMarked;
