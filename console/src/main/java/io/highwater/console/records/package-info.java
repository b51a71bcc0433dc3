/**
 * Finds records for the live view. A search is a series of bounded steps, and all its state is in a cursor that the client
 * keeps. The steps run on one thread of their own, and read from the leaders as a consumer does, so a leader needs no
 * code for it. Neighbours: {@code http} has the routes. The node checks the rights, and sends the requests.
 *
 * <p>{@code SearchStep} merges a {@code PartitionScan} of each partition, and {@code MarkerSearch} finds the
 * outcomes of transactions that their fetches do not tell. {@code PartText} decides how a part
 * of a record is shown, and {@code PartFinder} whether it matches.
 */
@NullMarked
package io.highwater.console.records;

import org.jspecify.annotations.NullMarked;
